# The image of a service that calls startAgent. The README beside this file says how to build it.
FROM docker.io/library/node:26-bookworm-slim
WORKDIR /app
COPY longbow-mesh-*.tgz ./
RUN npm install --omit=dev ./longbow-mesh-*.tgz
COPY examples/longbow-store.ts service.mts
# For `helm test` and `kubectl exec`, which run longbow-mesh.
ENV PATH=/app/node_modules/.bin:$PATH
USER 1000:1000
CMD ["node", "service.mts"]
