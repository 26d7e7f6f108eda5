# Values for the chart that run your service beside each agent. See docs/kubernetes.md.
healthCheck:
  http: http://localhost:3000/healthz
extraContainers:
  - name: service
    image: registry.invalid/service
    ports:
      - { name: data, containerPort: 3000 }
    # Asks the agent, so that the pod is ready only while it owns keys.
    readinessProbe:
      httpGet: { path: "/readyz?owner=true", port: 9090 }
      periodSeconds: 2
    # Delays SIGTERM until the agent has left.
    lifecycle:
      preStop:
        exec: { command: [sleep, "5"] }
    securityContext:
      allowPrivilegeEscalation: false
      capabilities: { drop: [ALL] }
