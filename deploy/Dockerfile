# docker build -f deploy/Dockerfile --target standalone -t trustmonitor:standalone .
#
#   standalone   the server, PostgreSQL, the broker and one agent, with one volume
#   browser      the same with Chromium, for browser checks
#   default      only the program, for coordinators and agents
#   sbom         the list of bundled packages, with --output FOLDER

# Debian's release decides PostgreSQL's major version, which existing volumes depend on.
ARG NODE=26-trixie-slim

FROM nats:2.15.4-alpine3.25 AS broker

# The bundle is the same for every architecture, so it is never built under emulation.
FROM --platform=$BUILDPLATFORM node:${NODE} AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts && node scripts/build/program.ts \
 && npm sbom --sbom-format cyclonedx --omit dev --omit optional > dist/program/trustmonitor.cdx.json \
 && cp deploy/image/healthcheck.mjs dist/program && chmod -R a+rX dist/program \
 && mv dist/program /opt/trustmonitor && rm -rf node_modules /root/.npm

FROM scratch AS sbom
COPY --from=build /opt/trustmonitor/trustmonitor.cdx.json /

FROM node:${NODE} AS system
# Any user id may create the data folder, which is private, in a new volume.
# Copying ping removes its file capability, so it uses datagram sockets and works when all capabilities
# are dropped. mtr gets the one capability that traceroutes need, and no program stays setuid.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates iputils-ping libcap2-bin mtr-tiny tini \
 && cp /bin/ping /tmp/ping && mv /tmp/ping /bin/ping \
 && find / -xdev -type f -perm /6000 -exec chmod ug-s {} + \
 && setcap cap_net_raw+ep /usr/bin/mtr-packet \
 && rm -rf /var/lib/apt/lists/* /usr/local/lib/node_modules/npm /usr/local/bin/npm /usr/local/bin/npx \
 && useradd --uid 10001 --home-dir /var/lib/trustmonitor --no-create-home --no-log-init trustmonitor \
 && install -d -o 10001 -g 10001 -m 1777 /var/lib/trustmonitor \
 && ln -s /opt/trustmonitor/packages/cli/bin/trustmonitor.js /usr/local/bin/trustmonitor
ENV NODE_ENV=production
WORKDIR /var/lib/trustmonitor

FROM system AS servers
COPY deploy/image/install-postgres.sh /tmp/
RUN apt-get update && sh /tmp/install-postgres.sh && rm -rf /tmp/* /var/lib/apt/lists/*
COPY --from=broker /usr/local/bin/nats-server /usr/local/bin/
ENV TM_DATA_DIR=/var/lib/trustmonitor/data TM_CACHE_DIR=/var/lib/trustmonitor/cache \
    TM_HTTP_ADDR=0.0.0.0:7070 TM_PUBLIC_URL=http://localhost:7070
VOLUME /var/lib/trustmonitor
EXPOSE 7070
HEALTHCHECK --interval=15s --timeout=10s --start-period=5m CMD ["node", "/opt/trustmonitor/healthcheck.mjs"]
ENTRYPOINT ["tini", "--", "trustmonitor"]
CMD ["up", "--no-demo"]

# In each target the program comes last, so that a rebuild reuses the other layers. IMAGE is the name that join lines give.
FROM servers AS standalone
COPY --from=build /opt/trustmonitor /opt/trustmonitor
ARG IMAGE=trustmonitor:standalone
ENV TM_CONTAINER_IMAGE=${IMAGE}
USER 10001:10001

FROM servers AS chromium
RUN apt-get update \
 && apt-get install --yes --no-install-recommends bubblewrap chromium-headless-shell fonts-liberation \
 && find / -xdev -type f -perm /6000 -exec chmod ug-s {} + \
 && rm -rf /var/lib/apt/lists/*

FROM chromium AS browser
COPY --from=build /opt/trustmonitor /opt/trustmonitor
ARG IMAGE=trustmonitor:browser
ENV TM_CONTAINER_IMAGE=${IMAGE}
USER 10001:10001

FROM system AS runtime
# glibc then returns freed memory to the system.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=131072
COPY --from=build /opt/trustmonitor /opt/trustmonitor
ARG IMAGE=trustmonitor
ENV TM_CONTAINER_IMAGE=${IMAGE}
USER 10001:10001
ENTRYPOINT ["trustmonitor"]
CMD ["--help"]

# The last stage is the default.
FROM runtime AS default
