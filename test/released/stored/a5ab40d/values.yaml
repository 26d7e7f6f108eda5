# Every value with its default. The README beside this file says what each one does and which variable it becomes.

gossip:
  enabled: true
  port: 7946
  protocolPeriod: "200ms"
  ackTimeout: "100ms"
  suspicionTimeout: "5s"
  discovery:
    # k8s, dns, static, or several of them: "static,k8s".
    provider: "k8s"
    # Namespace of the peers' pods; empty: the pod's own.
    namespace: ""
    labelSelector: "app.kubernetes.io/name=longbow"
    # "host1:7946,host2:7946"; contacted whatever the provider is.
    staticPeers: ""
    # The record of a release "longbow" in the namespace "default". Left as it is, it stands for the record of
    # this release's own headless Service, whatever release, namespace and clusterDomain are called.
    dnsRecord: "_gossip._udp.longbow.default.svc.cluster.local"
    # "host:port,host:port"; empty: the pod's own resolver.
    dnsServers: ""
  # Address on which gossip, status API and metrics are opened; "::" in clusters of IPv6 alone.
  bindAddr: "0.0.0.0"
  # TCP beside UDP on the gossip port: for serf and memberlist peers, and as a fallback.
  streams: true
  # "serf": take part in a Serf cluster as one of its own.
  compat: "none"
  # Keeps clusters apart that can reach each other; a template. Never sent with compat "serf": Serf knows no labels.
  label: "{{ .Release.Namespace }}/{{ .Release.Name }}"
  # Tags of every member, seen by all: {zone: eu-1a}.
  tags: {}
  # Share of the ring relative to others; 0 owns nothing.
  weight: 1
  indirectProbes: 3
  packetBytes: 1400
  # Base64 keys of 16, 24 or 32 bytes; the first one encrypts, all of them decrypt. They become a Secret, which is mounted.
  keys: []
  # A Secret of your own instead, with the keys one a line or separated by commas. Pods follow it without a restart.
  keysSecret:
    name: ""
    key: keys
  # false only while a running mesh moves from clear text to encryption: docs/encryption.md.
  verifyIncoming: true
  verifyOutgoing: true
  # Networks that packets, streams and members may come from, and names that members may have; empty: any.
  allowCidrs: []
  allowNames: []

ports:
  # Where the data service beside the mesh listens: advertised, not opened by the mesh.
  data: 3000
  # Arrow Flight status API: the CLI and grpcurl.
  meta: 3001
  # Prometheus metrics and health over HTTP.
  metrics: 9090

# auto is JSON in a pod.
log: auto

# Secret with the token that `join` and `leave` need from another machine; without it only the pod itself may change something.
adminToken:
  secretName: ""
  secretKey: token

image:
  repository: ghcr.io/23skdu/longbow
  # Empty: the chart's appVersion.
  tag: ""
  # "sha256:…" wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

replicas: 3
# Parallel: all pods at once, as a mesh needs no order. OrderedReady works too.
podManagementPolicy: Parallel
updateStrategy:
  type: RollingUpdate
# A new pod counts as available after so long: its ring has settled when the next one goes.
minReadySeconds: 2
# preStop says goodbye, which takes 3 s at most; then nothing is left to end.
terminationGracePeriodSeconds: 15

fullnameOverride: ""
clusterDomain: cluster.local
commonLabels: {}
podLabels: {}
podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
# Each one gets the labels of these pods as its selector unless it has one.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway

# No limit of CPU: a throttled node answers late, and late answers look like failures.
resources:
  requests:
    cpu: 100m
    memory: 192Mi
  limits:
    memory: 384Mi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 3
startupProbe:
  periodSeconds: 1
  timeoutSeconds: 2
  failureThreshold: 60

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# The data service, for example.
extraContainers: []
initContainers: []

# Both are made only for provider k8s, which needs to list and watch pods.
serviceAccount:
  create: true
  # Empty: the release's own, or "default" where none is made.
  name: ""
  annotations: {}
rbac:
  create: true

networkPolicy:
  enabled: true
  # More peers that may gossip with these pods, such as a Serf cluster: NetworkPolicyPeers.
  gossip:
    from: []
  # Who may reach the other ports: NetworkPolicyPeers; empty: everybody. The mesh's own pods always reach the status API.
  meta:
    enabled: true
    from: []
  metrics:
    enabled: true
    from: []
  data:
    enabled: true
    from: []
  # Restrict what the pods may reach: each other, DNS, and for provider k8s the API server.
  egress:
    enabled: false
    # NetworkPolicyPeers; empty: everybody, on those ports.
    dns:
      to: []
      ports: [53]
    api:
      to: []
      ports: [443, 6443]
    # More rules: NetworkPolicyEgressRules.
    extra: []

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

serviceMonitor:
  enabled: false
  interval: 30s
  scrapeTimeout: 10s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
  # More groups beside those of the chart.
  groups: []
dashboard:
  enabled: false
  # What the Grafana sidecar looks for.
  labels:
    grafana_dashboard: "1"
  annotations: {}
  # JSON of a dashboard of your own; empty: the one that comes with the chart.
  json: ""
