# The chart's values for a service that calls startAgent.
embedded: true
image:
  repository: registry.example/store
  tag: "1"
gossip:
  keysSecret:
    name: store-keys
