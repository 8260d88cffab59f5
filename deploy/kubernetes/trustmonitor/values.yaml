# What everything means, and the order in which to do it: docs/kubernetes.md. Secrets are never here:
# each is a Secret that exists already, and is named.

# Your image: docker build -f deploy/Dockerfile. A digest comes before a tag.
image:
  repository: trustmonitor
  # The chart's appVersion when it is empty.
  tag: ''
  digest: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ''
fullnameOverride: ''

# As in the key ring (trustmonitor keys init --network).
network: local

# The authority that has signed the broker's certificates, when it is your own: of a Secret or a ConfigMap.
ca:
  secret: ''
  configMap: ''
  key: ca.crt

coordinator:
  # False in a cluster that has agents alone.
  enabled: true
  replicas: 2
  natsUrl: tls://nats:4222
  # The broker address given to joining agents; natsUrl when it is empty.
  natsAdvertise: ''
  # With the files of the key ceremony under their names: root.json, keyring.json, coordinator-report.key,
  # log.key, push.key, enrolment.key, coordinator.nk, nats-account.nk, admin.token, secret.key;
  # to disconnect revoked agents also nats-operator.nk and nats-system.nk.
  keysSecret: trustmonitor-keys
  # With the database's whole URL. The names are those that CloudNativePG makes for a cluster of this name.
  database:
    secret: trustmonitor-database-app
    key: uri
  # What links in messages start with, and where people and agents reach the API.
  publicUrl: ''
  # Addresses and CIDR blocks of the ingress controller: its X-Forwarded-For is believed.
  trustedProxies: []
  # Somebody outside who waits for a sign of life: a Secret with the URL. None when the name is empty.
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
  # Sign-in with an identity provider: a Secret with the client secret. Who vouches for whom is in
  # `settings`: TM_OIDC_ISSUER, TM_OIDC_CLIENT_ID, TM_OIDC_ADMINS, ... (docs/console.md).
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
  # Any other setting of docs/configuration.md that is no secret: TM_RETENTION_RAW_DAYS: '30'
  settings: {}
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podAnnotations: {}
  priorityClassName: ''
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
  # The API that they join at, and ask for a credential after an absence. The Service of this release when
  # it has coordinators and this is empty.
  apiUrl: ''
  # In the place of what an agent was given when it joined: for agents beside the broker, for one.
  natsUrl: ''
  # A key for each pod that has not joined yet, named as the pod, with its one-time token.
  joinSecret: trustmonitor-join
  # What shows that the way out works: three addresses of three providers, where your targets are.
  canaries: ['tcp://1.1.1.1:443', 'tcp://9.9.9.9:443', 'https://www.example.com']
  # Private targets that they may probe: CIDR blocks (which the NetworkPolicy lets through, too) and names.
  allowTargets: []
  # Any other setting of docs/configuration.md: TM_CONCURRENCY: '256'
  settings: {}
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 512Mi }
  storage:
    size: 1Gi
    # That of the cluster when it is empty.
    className: ''
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podAnnotations: {}
  priorityClassName: ''
  # Regions whose agents run in this cluster, as the key ring has them with their voting groups:
  #   - name: eu-west
  #     group: hetzner
  #     replicas: 2
  #     nodeSelector: { topology.kubernetes.io/region: eu-west }
  # canaries, allowTargets, resources, storage, nodeSelector, tolerations and affinity of a region are
  # in the place of those above; its settings are added to them.
  regions: []

# Who may speak to whom. Each list holds peers as in a NetworkPolicy; what is said of an empty one is here.
networkPolicy:
  enabled: true
  # Who may use the API beside the agents of this release: the ingress controller, above all. Empty: anybody.
  apiFrom: []
  # Who may read metrics. Empty: those of agents anybody; those of coordinators, which have one port with
  # the API, the sources in apiFrom. With apiFrom filled, name your Prometheus here.
  metricsFrom: []
  # Where the broker and the database are. Empty: anywhere, on their ports.
  nats: { to: [], port: 4222 }
  postgres: { to: [], port: 5432 }
  # Ports of what is notified, of OPA, of the collector of traces, anywhere.
  notifyPorts: [80, 443, 465, 587, 4318, 8181]
  # Never reached by agents, unless allowTargets names it: the second wall behind their own guard.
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

# For the Prometheus Operator, whose resources must be known to the cluster.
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
