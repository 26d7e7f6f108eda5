# Allows gossip between the pods. TCP is needed to detect a crashed process before the suspicion timeout.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: longbow-gossip
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: longbow
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: longbow
      ports:
        - protocol: UDP
          port: 7946
        - protocol: TCP
          port: 7946
