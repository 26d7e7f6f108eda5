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
# The store waits for a peer before it listens, so a pod that cannot join stops the rollout. This needs at least two
# replicas and podManagementPolicy: Parallel. Helm replaces lists, so repeat this entry in an extraEnv of your own.
extraEnv:
  - { name: MESH_MIN_MEMBERS, value: "2" }
