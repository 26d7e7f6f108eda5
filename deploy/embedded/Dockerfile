# The service with the library. `npm pack` in the checkout makes the archive; put it beside this file.
FROM docker.io/library/node:26-bookworm-slim
WORKDIR /app
COPY longbow-mesh-*.tgz service.mjs ./
RUN npm install --omit=dev ./longbow-mesh-*.tgz
USER 1000:1000
CMD ["node", "service.mjs"]
