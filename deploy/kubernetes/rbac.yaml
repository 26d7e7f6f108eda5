# Lets the default ServiceAccount read the pods of its namespace, as the k8s provider requires.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: longbow
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: longbow
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: longbow
subjects:
  - kind: ServiceAccount
    name: default
    namespace: default
