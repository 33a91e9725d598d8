# Three servers on this machine, from the root of the repository:
#
#   export QUORATE_TOKEN=$(openssl rand -base64 32)
#   export TOKEN_SHA256=$(printf %s "$QUORATE_TOKEN" | sha256sum | cut -d' ' -f1)
#   QUORATE_CREATE=true docker compose -f deploy/compose.yaml up --build --wait
#   docker compose -f deploy/compose.yaml up --wait
#
# The first `up` founds the cluster, and the second starts its servers again without that variable.
# Then, with the same token:
#
#   docker compose -f deploy/compose.yaml exec -e QUORATE_TOKEN n1 quorate status
name: quorate

x-image: &image
  build: { context: .., dockerfile: deploy/Dockerfile }

x-cluster: &cluster
  QUORATE_CLUSTER: local
  QUORATE_MEMBERS: >-
    n1=n1:9101@https://n1:8101,n2=n2:9101@https://n2:8101,n3=n3:9101@https://n3:8101
  # A server whose volume is empty starts only with one of these.
  QUORATE_CREATE: ${QUORATE_CREATE:-false}
  QUORATE_JOIN: ${QUORATE_JOIN:-false}

x-server: &server
  <<: *image
  restart: unless-stopped
  stop_grace_period: 1m
  mem_limit: 2g
  depends_on:
    certs: { condition: service_completed_successfully }
  configs: [tokens.json]
  healthcheck:
    test:
      - CMD
      - node
      - --eval
      - 'fetch("https://localhost:8101/health").then(({ ok }) => process.exit(ok ? 0 : 1))'

x-settings: &settings
  <<: *cluster
  QUORATE_PEER_LISTEN: 0.0.0.0:9101
  QUORATE_CLIENT_LISTEN: 0.0.0.0:8101
  QUORATE_PEER_CA: /certs/ca.pem
  QUORATE_TOKENS: /tokens.json
  # It fits mem_limit. Change both together: see "Size the memory" in docs/operating.md.
  QUORATE_MAX_DATA_BYTES: "180000000"
  # For those who ask from inside the container.
  QUORATE_CA: /certs/ca.pem
  QUORATE_ENDPOINTS: https://n1:8101,https://n2:8101,https://n3:8101
  NODE_EXTRA_CA_CERTS: /certs/ca.pem

services:
  # Makes what is missing, gives each server its own files, and ends. It alone has the authority's key.
  certs:
    <<: *image
    user: root
    environment: *cluster
    entrypoint: [sh, -ec]
    command:
      - |
        quorate certs /authority
        for id in n1 n2 n3; do
          install -o 1000 -m 400 /authority/ca.pem /authority/$$id.pem /authority/$$id.key /certs/$$id
        done
    volumes:
      - authority:/authority
      - n1-certs:/certs/n1
      - n2-certs:/certs/n2
      - n3-certs:/certs/n3

  n1:
    <<: *server
    environment:
      <<: *settings
      QUORATE_ID: n1
      QUORATE_PEER_CERT: /certs/n1.pem
      QUORATE_PEER_KEY: /certs/n1.key
      QUORATE_CLIENT_CERT: /certs/n1.pem
      QUORATE_CLIENT_KEY: /certs/n1.key
    ports: ["127.0.0.1:8101:8101"]
    volumes: ["n1-certs:/certs:ro", "n1:/data"]

  n2:
    <<: *server
    environment:
      <<: *settings
      QUORATE_ID: n2
      QUORATE_PEER_CERT: /certs/n2.pem
      QUORATE_PEER_KEY: /certs/n2.key
      QUORATE_CLIENT_CERT: /certs/n2.pem
      QUORATE_CLIENT_KEY: /certs/n2.key
    ports: ["127.0.0.1:8102:8101"]
    volumes: ["n2-certs:/certs:ro", "n2:/data"]

  n3:
    <<: *server
    environment:
      <<: *settings
      QUORATE_ID: n3
      QUORATE_PEER_CERT: /certs/n3.pem
      QUORATE_PEER_KEY: /certs/n3.key
      QUORATE_CLIENT_CERT: /certs/n3.pem
      QUORATE_CLIENT_KEY: /certs/n3.key
    ports: ["127.0.0.1:8103:8101"]
    volumes: ["n3-certs:/certs:ro", "n3:/data"]

configs:
  tokens.json:
    content: '[{"sha256": "${TOKEN_SHA256:?see the top of this file}", "role": "admin"}]'

volumes: { authority: {}, n1-certs: {}, n2-certs: {}, n3-certs: {}, n1: {}, n2: {}, n3: {} }
