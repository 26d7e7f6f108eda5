nodeId: longbow-1
listenAddr: 127.0.0.1:3100
metaAddr: "[::1]:3101"
metricsAddr: 127.0.0.1:9190
adminTokenFile: /etc/longbow/token
log: json
journal: /var/lib/longbow/node.lbj
journalBytes: 1000000
gossip:
  enabled: true
  port: 7950
  bindAddr: 127.0.0.1
  advertiseAddr: 10.0.0.5:7946
  protocolPeriod: 1s
  ackTimeout: 500ms
  suspicionTimeout: auto
  indirectProbes: 2
  packetBytes: 1200
  streams: false
  compat: none
  tags: { zone: eu-1a, role: store }
  weight: 3
  label: prod
  keysFile: /etc/longbow/keys
  verifyIncoming: false
  verifyOutgoing: false
  allowCidrs: [10.0.0.0/8, "fd00::/8"]
  allowNames: longbow-*
  discovery:
    provider: static,dns
    staticPeers: [10.0.0.2:7946, longbow-0.longbow]
    dnsRecord: _gossip._udp.longbow.example
    dnsServers: 10.0.0.10
    namespace: longbow
    labelSelector: app=longbow
