# One member with a state volume, all pods at once.
replicas: 1
podManagementPolicy: Parallel
stateVolume:
  emptyDir: {}
