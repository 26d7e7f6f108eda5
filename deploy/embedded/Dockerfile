# The image of a service that calls startAgent. The README beside this file says how to build it.
FROM docker.io/library/node:26-bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
WORKDIR /app
COPY longbow-mesh-*.tgz ./
RUN npm install --omit=dev ./longbow-mesh-*.tgz
COPY examples/longbow-store.ts service.mts
# So that `kubectl exec` finds longbow-mesh.
ENV PATH=/app/node_modules/.bin:$PATH
USER 1000:1000
# As process 1, Node.js would ignore a SIGTERM that arrives before runService.
ENTRYPOINT ["tini", "--"]
CMD ["node", "service.mts"]
