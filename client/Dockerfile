# `kubectl restow` for clusters: npm ci && npm run client:bundle && docker build -f client/Dockerfile -t IMAGE dist/client
FROM node:24-alpine
# For the network probe.
RUN apk add --no-cache iperf3
COPY . /restow
RUN ln -s /restow/kubectl-restow.mjs /usr/local/bin/restow
USER 65532
ENTRYPOINT ["node", "/restow/kubectl-restow.mjs"]
