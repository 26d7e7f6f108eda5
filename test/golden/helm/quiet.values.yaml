# Gossip off: standalone nodes with status API and metrics, and no access to the API server.
gossip:
  enabled: false
