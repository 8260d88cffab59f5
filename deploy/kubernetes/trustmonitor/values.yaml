# See docs/kubernetes.md for the installation steps. Secrets are referenced by name and must already
# exist.

# A published chart names its image. From a clone, name the one that you built and pushed. A digest overrides the tag.
image:
  repository: trustmonitor
  # Defaults to the chart's appVersion, followed by `-standalone` if that is enabled.
  tag: ''
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ''
fullnameOverride: ''
# For every object and pod.
commonLabels: {}

# As in the key ring (trustmonitor keys init --network).
network: local

# The broker's private CA, from a Secret or a ConfigMap.
ca:
  secret: ''
  configMap: ''
  key: ca.crt

# One pod with the server, PostgreSQL, the broker and an agent, on one volume. It needs no Secrets. It takes the values of
# `coordinator`, except its replicas, keys, database and broker.
standalone:
  enabled: false
  storage:
    size: 10Gi
    # Defaults to the cluster's storage class.
    className: ''

coordinator:
  # Set to false in an agents-only cluster.
  enabled: true
  replicas: 2
  natsUrl: tls://nats:4222
  # The broker address for joining agents. Defaults to natsUrl. With `websocket`, they reach the
  # broker through the API, and it need not be exposed.
  natsAdvertise: ''
  # A Secret with the files of the key ceremony: root.json, keyring.json, coordinator-report.key,
  # log.key, push.key, enrolment.key, coordinator.nk, nats-account.nk, admin.token, secret.key;
  # to disconnect revoked agents also nats-operator.nk and nats-system.nk.
  keysSecret: trustmonitor-keys
  # A Secret with the database URL. The defaults match CloudNativePG's.
  database:
    secret: trustmonitor-database-app
    key: uri
  # The public address of the API, also used in links. A path in it becomes that of the ingress.
  publicUrl: ''
  # Addresses and CIDR blocks of the ingress controller, whose X-Forwarded-For is trusted.
  trustedProxies: []
  # Dead man's switch: a Secret with the URL. Disabled if the name is empty.
  deadMan:
    secret: ''
    key: url
  # Prometheus remote write: a Secret with the URL. Its port belongs in networkPolicy.notifyPorts.
  remoteWrite:
    secret: ''
    key: url
  # A PostgreSQL standby for reads of history: a Secret with the URL.
  databaseReplica:
    secret: ''
    key: url
  # Sign-in with an identity provider: a Secret with the client secret. Put the rest in
  # `settings`: TM_OIDC_ISSUER, TM_OIDC_CLIENT_ID, TM_OIDC_ADMINS, ... (docs/people.md).
  oidc:
    secret: ''
    key: client-secret
  gate:
    # Stages and thresholds, as in docs/gate.md; the built-in ones when empty.
    stages: {}
    # A document of Open Policy Agent that decides instead.
    opaUrl: ''
    opaTokenSecret: ''
    opaTokenKey: token
  # Other non-secret settings from docs/configuration.md: TM_RETENTION_RAW_DAYS: '30'
  settings: {}
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podAnnotations: {}
  priorityClassName: ''
  # These extend the pods, as in other charts: see "Extend the pods" in docs/kubernetes.md.
  podLabels: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  serviceAccount: { create: false, name: '', annotations: {} }
  podSecurityContext: {}
  securityContext: {}
  service:
    type: ClusterIP
    port: 80
    annotations: {}
  ingress:
    enabled: false
    className: ''
    annotations: {}
    host: monitor.example
    # A Secret with the certificate; without it the ingress speaks plain HTTP.
    tlsSecret: ''

agents:
  # The API where agents join and renew expired credentials. Defaults to this release's Service.
  apiUrl: ''
  # Overrides the broker address received when joining, for example to use an in-cluster one.
  natsUrl: ''
  # A Secret that maps each new pod's name to its join token.
  joinSecret: trustmonitor-join
  # TM_CANARIES: the outside addresses with which an agent tests its own line. Empty leaves the choice to the agent.
  canaries: []
  # Private targets that they may probe: addresses and CIDR blocks (which the NetworkPolicy lets through, too) and names.
  allowTargets: []
  # Any other setting of docs/configuration.md: TM_CONCURRENCY: '256'
  settings: {}
  # The CPU request is an agent's priority on a busy node. Set no CPU limit: throttling lengthens response times.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 512Mi }
  storage:
    size: 1Gi
    # Defaults to the cluster's storage class.
    className: ''
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podAnnotations: {}
  priorityClassName: ''
  podLabels: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  serviceAccount: { create: false, name: '', annotations: {} }
  podSecurityContext: {}
  securityContext: {}
  # The regions in this cluster, with their voting groups from the key ring:
  #   - name: eu-west
  #     group: hetzner
  #     replicas: 2
  #     ephemeral: { tokenSecret: eu-west-token, replicas: 3 }
  #     nodeSelector: { topology.kubernetes.io/region: eu-west }
  #   - { name: cluster, group: cluster, private: true }
  # `private` opens the NetworkPolicy to the private IPv4 ranges, or to allowTargets if that is set.
  # `replicas` are permanent agents, which witness the log. `ephemeral` adds a Deployment that you can scale
  # freely. Its Secret has a reusable join token under the key `token`. Leave out its replicas for an autoscaler.
  # A region can override canaries, allowTargets, resources, storage, nodeSelector, tolerations,
  # affinity and the four extra lists. Its settings and podLabels are merged with those above.
  regions: []

# Monitors from Ingresses, HTTPRoutes, GRPCRoutes, Services and Monitor resources (docs/discovery.md). It talks to
# the same API as the agents.
discovery:
  enabled: false
  # The owner of its monitors, which no other cluster may use: kubernetes/production
  owner: ''
  # A Secret with an API token that has the scope `monitors:write`.
  tokenSecret: trustmonitor-discovery
  tokenKey: token
  # Also take public routes that have no annotation.
  all: false
  # It gets rights only in these namespaces. Empty: in the whole cluster.
  namespaces: []
  # The names of the only Secrets that it may read, for Monitors in their namespace. Empty: trustmonitor-credentials.
  secrets: []
  # How long the monitor of a deleted object stays at least.
  grace: 15m
  # Set to false if another release or an administrator installs files/monitor-crd.yaml.
  installCrd: true
  resources:
    requests: { cpu: 20m, memory: 128Mi }
    limits: { memory: 512Mi }
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  podLabels: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  serviceAccount: { create: true, name: '', annotations: {} }
  podSecurityContext: {}
  securityContext: {}

# Each list holds NetworkPolicy peers.
networkPolicy:
  enabled: true
  # API clients besides this release's agents, such as the ingress controller. Empty allows all.
  apiFrom: []
  # Metrics clients. If empty, agents allow all and coordinators allow apiFrom, so list your Prometheus
  # here when you set apiFrom.
  metricsFrom: []
  # Where the broker and the database are. Empty: anywhere, on their ports.
  nats: { to: [], port: 4222 }
  postgres: { to: [], port: 5432 }
  # Outbound ports for notifications, OPA and traces, to any address.
  notifyPorts: [80, 443, 465, 587, 4318, 8181]
  # Outbound ports for discovery, to any address: those of the Kubernetes API and of TrustMonitor's.
  discoveryPorts: [443, 6443, 7070, 8443]
  # Blocked for agents unless listed in allowTargets. This backs up their built-in guard.
  forbidden:
    - 0.0.0.0/8
    - 10.0.0.0/8
    - 100.64.0.0/10
    - 127.0.0.0/8
    - 169.254.0.0/16
    - 172.16.0.0/12
    - 192.168.0.0/16
    - 198.18.0.0/15
  forbidden6: ['::1/128', 'fc00::/7', 'fe80::/10']

# Requires the Prometheus Operator's CRDs.
monitoring:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
    # A token with the scope `read`, for the coordinators' /metrics.
    tokenSecret: trustmonitor-prometheus
    tokenKey: token
  prometheusRule:
    enabled: false
    labels: {}
