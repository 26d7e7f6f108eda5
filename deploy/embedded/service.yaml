# A service that embeds longbow-mesh: kubectl apply -f service.yaml, with your image.
apiVersion: v1
kind: Namespace
metadata:
  name: cache
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cache
  namespace: cache
---
# The pods find each other by reading the pods of their namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cache
  namespace: cache
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cache
  namespace: cache
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cache
subjects:
  - kind: ServiceAccount
    name: cache
    namespace: cache
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
  namespace: cache
spec:
  replicas: 3
  # Longer than the drain and the leave, so that only one pod is ending at a time.
  minReadySeconds: 30
  selector:
    matchLabels:
      app: cache
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app: cache
    spec:
      serviceAccountName: cache
      # The drain takes 5 to 20 s, closing the server up to 3 s, and leaving about 7 s at worst.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: cache
          # A placeholder that cannot be pulled. Set your own image.
          image: registry.invalid/cache
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - name: http
              containerPort: 3000
              protocol: TCP
            - name: gossip
              containerPort: 7946
              protocol: UDP
          # The server listens only when the node is ready, which waits for the Kubernetes API.
          startupProbe:
            httpGet:
              path: /mesh/healthz
              port: http
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet:
              path: /mesh/readyz
              port: http
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /mesh/healthz
              port: http
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: cache
  namespace: cache
spec:
  selector:
    app: cache
  ports:
    - name: http
      port: 80
      targetPort: http
---
# Allows gossip between the pods and HTTP from the namespace. Add rules for your ingress controller and Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: cache
  namespace: cache
spec:
  podSelector:
    matchLabels:
      app: cache
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: cache
      ports:
        - port: 7946
          protocol: UDP
        - port: 7946
          protocol: TCP
    - from:
        - podSelector: {}
      ports:
        - port: 3000
          protocol: TCP
