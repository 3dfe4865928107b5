image:
  # Required: where you have pushed the image of deploy/Dockerfile.
  repository: ""
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# There are shards * (replicas + 1) nodes. Change both with `helm upgrade`, never with `kubectl scale`.
shards: 1
replicas: 2
# A release that is installed with one shard serves any keys together, as one Redis does. To switch that later, follow the runbook.
singleShard: true
# No failover or crash loses an acknowledged write. It needs three nodes, and is fixed at the installation.
durable: true
# A primary that is silent for this long is replaced.
nodeTimeoutMs: 3000
# Give nodes.resources 1.5 times this, plus 256 MiB.
maxmemory: 1gb
# Further directives of the nodes, such as `io-threads: 2`. They become arguments, so put no secret here.
config: {}

auth:
  # Default: a random one, which upgrades keep. To change it, follow the runbook.
  password: ""
  # A Secret of your own, with `password` and, without TLS, `bus-secret`.
  existingSecret: ""

# For clients, replication and the bus, in place of the bus's secret. It is fixed at the installation.
tls:
  enabled: false
  # A Secret with ca.crt, tls.crt and tls.key. Default: the chart makes one that is valid for ten years.
  existingSecret: ""
  # Clients need a certificate of the same authority.
  authClients: false

nodes:
  # `required`: a pod waits rather than crowd a machine. `preferred`: it runs wherever there is room.
  spread: required
  storage: 8Gi
  storageClass: ""
  resources:
    requests: { cpu: "1", memory: 1792Mi }
    limits: { memory: 1792Mi }
  annotations: {}
  nodeSelector: {}
  tolerations: []

proxy:
  count: 2
  serviceType: ClusterIP
  # Further settings, such as `workers: 2`.
  config: {}
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 512Mi }
  annotations: {}
  nodeSelector: {}
  tolerations: []

metrics:
  # Opens /metrics on port 9121 of the nodes. The proxies always have it.
  enabled: false
  # Needs the Prometheus operator. An auth.existingSecret then also needs the key `username`, with the value `default`.
  podMonitor: false
  podMonitorLabels: {}

disruptionBudget:
  enabled: true

# Each list has peers as in `from` of a NetworkPolicy. An empty list admits no one.
networkPolicy:
  enabled: true
  # To the proxies. Default: all pods of the namespace.
  clients: [{ podSelector: {} }]
  # To the nodes, for clients that speak the cluster protocol.
  clusterClients: []
  # To the metrics, if they are enabled. Default: all pods of all namespaces.
  monitors: [{ namespaceSelector: {} }]

# Runs `slotmesh scale` before an upgrade or a rollback changes the number of pods.
scaleHook:
  enabled: true

clusterDomain: cluster.local
