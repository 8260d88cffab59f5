# A whole network on one machine. Each service could run on a separate one.
# deploy/compose/prepare.sh first, then docker compose build and up, then deploy/compose/join.sh.
name: trustmonitor

x-hardened: &hardened
  restart: unless-stopped
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  pids_limit: 512

x-nats: &nats
  <<: *hardened
  image: nats:2.15.4-alpine3.25
  command: [-c, /etc/nats/nats.conf]
  user: '10001:10001'
  volumes:
    - ./nats.conf:/etc/nats/nats.conf:ro
    - ./state/nats:/etc/nats/state:ro
  networks: [broker]
  healthcheck:
    test: [CMD, wget, -qO-, 'http://127.0.0.1:8222/healthz']
    interval: 5s
    timeout: 2s
    retries: 12

x-coordinator-environment: &coordinator-environment
  DATABASE_URL: postgresql://trustmonitor:${POSTGRES_PASSWORD:?run prepare.sh}@postgres:5432/trustmonitor
  TM_NATS_URL: tls://nats-1:4222,tls://nats-2:4222,tls://nats-3:4222
  TM_NATS_ADVERTISE: ${TM_NATS_ADVERTISE:-tls://nats-1:4222,tls://nats-2:4222,tls://nats-3:4222}
  TM_NETWORK: ${TM_NETWORK:?run prepare.sh}
  TM_HTTP_ADDR: 0.0.0.0:7070
  TM_PUBLIC_URL: ${TM_PUBLIC_URL:-http://127.0.0.1:7070}
  TM_TRUSTED_PROXIES: ${TM_TRUSTED_PROXIES:-}
  TM_CACHE_DIR: /var/tmp/trustmonitor
  TM_ROOT_FILE: /run/trustmonitor/root.json
  TM_KEYRING_FILE: /run/trustmonitor/keyring.json
  TM_REPORT_KEY_FILE: /run/trustmonitor/coordinator-report.key
  TM_LOG_KEY_FILE: /run/trustmonitor/log.key
  TM_PUSH_KEY_FILE: /run/trustmonitor/push.key
  TM_ENROLMENT_KEY_FILE: /run/trustmonitor/enrolment.key
  TM_NATS_SEED_FILE: /run/trustmonitor/coordinator.nk
  TM_NATS_ACCOUNT_SEED_FILE: /run/trustmonitor/nats-account.nk
  TM_ADMIN_TOKEN_FILE: /run/trustmonitor/admin.token
  TM_SECRET_KEY_FILE: /run/trustmonitor/secret.key
  TM_DEADMAN_URL: ${TM_DEADMAN_URL:-}
  TM_OIDC_ISSUER: ${TM_OIDC_ISSUER:-}
  TM_OIDC_CLIENT_ID: ${TM_OIDC_CLIENT_ID:-}
  TM_OIDC_CLIENT_SECRET: ${TM_OIDC_CLIENT_SECRET:-}
  TM_OIDC_CLIENT_AUTH: ${TM_OIDC_CLIENT_AUTH:-}
  TM_OIDC_NAME: ${TM_OIDC_NAME:-}
  TM_OIDC_SCOPES: ${TM_OIDC_SCOPES:-}
  TM_OIDC_GROUPS_CLAIM: ${TM_OIDC_GROUPS_CLAIM:-}
  TM_OIDC_TRUST_EMAIL: ${TM_OIDC_TRUST_EMAIL:-}
  TM_OIDC_ADMINS: ${TM_OIDC_ADMINS:-}
  TM_OIDC_OPERATORS: ${TM_OIDC_OPERATORS:-}
  TM_OIDC_READERS: ${TM_OIDC_READERS:-}
  TM_OIDC_SESSION_HOURS: ${TM_OIDC_SESSION_HOURS:-}
  NODE_EXTRA_CA_CERTS: /run/trustmonitor/ca.pem

x-coordinator: &coordinator
  <<: *hardened
  image: ${TM_IMAGE:-trustmonitor}
  # Run it directly: the CLI would start it as a child process.
  entrypoint: [node, /opt/trustmonitor/packages/coordinator/dist/main.js]
  # The owner of the private files in state/coordinator.
  user: ${TM_USER:?run prepare.sh}
  # The unnamed volume holds the downloads that it hands out.
  volumes: ['./state/coordinator:/run/trustmonitor:ro', /var/tmp]
  networks: [api, broker, database]
  depends_on:
    postgres: { condition: service_healthy }
    nats-1: { condition: service_healthy }
  stop_grace_period: 20s
  healthcheck:
    test:
      - CMD
      - node
      - --eval
      - "fetch('http://127.0.0.1:7070/healthz').then((a) => process.exit(a.ok ? 0 : 1), () => process.exit(1))"
    interval: 5s
    timeout: 4s
    retries: 24

x-agent-environment: &agent-environment
  TM_DATA_DIR: /var/lib/trustmonitor
  TM_METRICS_ADDR: 0.0.0.0:9464
  TM_CANARIES: ${TM_CANARIES:-}
  NODE_EXTRA_CA_CERTS: /run/trustmonitor/ca.pem

x-agent: &agent
  <<: *hardened
  image: ${TM_IMAGE:-trustmonitor}
  entrypoint: [node, /opt/trustmonitor/packages/agent/dist/main.js]
  networks: [api, broker, targets]
  depends_on:
    nats-1: { condition: service_healthy }
  stop_grace_period: 20s

services:
  nats-1:
    <<: *nats
    environment: { NATS_NAME: nats-1 }
  nats-2:
    <<: *nats
    environment: { NATS_NAME: nats-2 }
  nats-3:
    <<: *nats
    environment: { NATS_NAME: nats-3 }

  postgres:
    image: postgres:17-alpine
    restart: unless-stopped
    environment:
      POSTGRES_USER: trustmonitor
      POSTGRES_DB: trustmonitor
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?run prepare.sh}
    volumes: ['postgres:/var/lib/postgresql/data']
    networks: [database]
    shm_size: 256m
    stop_grace_period: 60s
    healthcheck:
      test: [CMD, pg_isready, --username, trustmonitor]
      interval: 5s
      timeout: 2s
      retries: 12

  coordinator-1:
    <<: *coordinator
    # Builds for all: services that export one tag at the same time fail with "already exists".
    build: { context: ../.., dockerfile: deploy/Dockerfile }
    hostname: coordinator-1
    environment: *coordinator-environment
    ports: ['127.0.0.1:7070:7070']
  coordinator-2:
    <<: *coordinator
    hostname: coordinator-2
    environment: *coordinator-environment
    ports: ['127.0.0.1:7071:7070']

  agent-eu-west-1:
    <<: *agent
    environment: *agent-environment
    volumes: ['eu-west-1:/var/lib/trustmonitor', './state/ca.pem:/run/trustmonitor/ca.pem:ro']
  agent-us-east-1:
    <<: *agent
    environment: *agent-environment
    volumes: ['us-east-1:/var/lib/trustmonitor', './state/ca.pem:/run/trustmonitor/ca.pem:ro']
  agent-ap-south-1:
    <<: *agent
    environment: *agent-environment
    volumes: ['ap-south-1:/var/lib/trustmonitor', './state/ca.pem:/run/trustmonitor/ca.pem:ro']
  # More agents for one region. Put a reusable token into .env as TM_JOIN_TOKEN, and run:
  # docker compose up --detach --scale ephemeral=3 ephemeral
  ephemeral:
    <<: *agent
    profiles: [ephemeral]
    environment:
      <<: *agent-environment
      TM_DATA_DIR: /tmp/agent
      TM_API_URL: http://coordinator-1:7070
      TM_JOIN_TOKEN: ${TM_JOIN_TOKEN:-}
    volumes: ['./state/ca.pem:/run/trustmonitor/ca.pem:ro']

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.13.7
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.retention.time=30d]
    volumes:
      - ../prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/rules.yml:/etc/prometheus/rules.yml:ro
      - ./state/prometheus.token:/etc/prometheus/trustmonitor.token:ro
      - prometheus:/prometheus
    ports: ['127.0.0.1:9090:9090']
    networks: [api, broker]
  alertmanager:
    <<: *hardened
    image: prom/alertmanager:v0.35.1
    command: [--config.file=/etc/alertmanager/alertmanager.yml, --storage.path=/alertmanager]
    volumes:
      - ../prometheus/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
      - alertmanager:/alertmanager
    ports: ['127.0.0.1:9093:9093']
    networks: [api]
  grafana:
    <<: *hardened
    image: grafana/grafana:13.4.1
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:?run prepare.sh}
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
    volumes:
      - ../grafana/datasource.yaml:/etc/grafana/provisioning/datasources/trustmonitor.yaml:ro
      - ../grafana/provider.yaml:/etc/grafana/provisioning/dashboards/trustmonitor.yaml:ro
      - ../grafana/dashboards:/var/lib/grafana-dashboards:ro
      - grafana:/var/lib/grafana
    ports: ['127.0.0.1:3000:3000']
    networks: [api]

# Network isolation. Only agents connect to targets.
networks:
  api:
  broker:
  database: { internal: true }
  targets:

volumes:
  postgres:
  eu-west-1:
  us-east-1:
  ap-south-1:
  prometheus:
  alertmanager:
  grafana:
