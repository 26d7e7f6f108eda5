# The chart's values for a service that calls startAgent.
embedded: true
image:
  repository: registry.example/store
  tag: "1"
# 30 s, and the 12 s by which the store's closeMs exceeds the default.
terminationGracePeriodSeconds: 42
gossip:
  keysSecret:
    name: store-keys
