# The agent image: built from this checkout, run as a non-root user, with the Kubernetes client for kubeconfig files.
#   buildah bud --format docker -t longbow:dev -f deploy/image/Dockerfile .      (or docker build)
# The default format of buildah, OCI, has no HEALTHCHECK.
ARG NODE_IMAGE=docker.io/library/node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY LICENSE vite.config.ts tsconfig.*json ./
COPY scripts scripts
COPY src src
COPY agent agent
COPY dashboard dashboard
RUN npm run build
# Keep only the optional peer dependency, at its locked version, without type declarations and source maps.
RUN npm pkg delete devDependencies \
	&& npm pkg set "dependencies[@kubernetes/client-node]=$(node -p "require('./package.json').peerDependencies['@kubernetes/client-node']")" \
	&& npm prune \
	&& find node_modules -type f \( -name '*.d.*ts' -o -name '*.map' \) -exec rm {} +

FROM ${NODE_IMAGE}
ARG VERSION=0.17.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="longbow-mesh" \
	org.opencontainers.image.description="SWIM gossip membership, failure detection and a consistent-hash ring" \
	org.opencontainers.image.licenses="Apache-2.0" \
	org.opencontainers.image.version="${VERSION}" \
	org.opencontainers.image.revision="${REVISION}"
ENV NODE_ENV=production
WORKDIR /opt/longbow-mesh
COPY --from=build /src/package.json /src/LICENSE /src/THIRD-PARTY.md ./
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/dist/agent dist/agent
COPY --from=build /src/dist/dashboard dist/dashboard
COPY deploy/image/healthcheck.mjs ./
RUN ln -s /opt/longbow-mesh/dist/agent/longbow-mesh.js /usr/local/bin/longbow-mesh
# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 1000:1000
EXPOSE 7946/udp 7946/tcp 3001/tcp 9090/tcp
HEALTHCHECK --interval=10s --timeout=3s --start-period=15s CMD ["node", "healthcheck.mjs"]
# On SIGTERM the agent leaves the cluster gracefully.
ENTRYPOINT ["longbow-mesh"]
CMD ["agent"]
