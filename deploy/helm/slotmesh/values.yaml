image:
  # Required: where you have pushed the image of deploy/Dockerfile.
  repository: ""
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# `store` or `cache`, fixed at the installation. Empty: a store with a maxmemory of 1gb whatever the limit, which also writes without replicas.
preset: ""
# There are shards * (replicas + 1) nodes. Change both with `helm upgrade`, never with `kubectl scale`.
shards: 1
replicas: 2
# A release that is installed with one shard serves any keys together, as one Redis does. To switch that later, follow the runbook.
singleShard: true
# No failover or crash loses an acknowledged write. It needs three nodes, and is fixed at the installation.
durable: true
# Reads need no round trip to the replicas. A paused virtual machine may then answer stale reads for up to 100 ms.
readLease: false
# A primary that is silent for this long is replaced.
nodeTimeoutMs: 3000
# Default with a preset: what fits into the memory limit. Otherwise give nodes.resources 1.5 times this, plus 256 MiB.
maxmemory: ""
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
  priorityClassName: ""
  extraVolumes: []
  extraVolumeMounts: []

proxy:
  count: 2
  serviceType: ClusterIP
  serviceAnnotations: {}
  # Further settings, such as `workers: 2`.
  config: {}
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 512Mi }
  annotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  extraVolumes: []
  extraVolumeMounts: []

# Upstash's HTTP protocol at the proxies, on port 8079. See docs/upstash.md.
rest:
  # A Secret with the key `token`, and optionally `readonly-token`. Empty: the port is off.
  existingSecret: ""

# See docs/backups.md.
backup:
  enabled: false
  # Such as 30m, 6h or 1d, counted from midnight UTC.
  every: 1d
  keep: 7
  # For keep + 1 copies of all shards. The volume outlasts `helm uninstall`.
  storage: 16Gi
  storageClass: ""
  existingClaim: ""
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
  annotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  extraVolumes: []
  extraVolumeMounts: []
  # They find the backups in the folder `backups` of the volume `data`.
  extraContainers: []

metrics:
  # Opens /metrics on port 9121 of the nodes. The proxies always have it.
  enabled: false
  # Needs the Prometheus operator. An auth.existingSecret then also needs the key `username`, with the value `default`.
  podMonitor: false
  # A PrometheusRule, which gets podMonitorLabels too.
  alerts: false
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
# Lets the image check `config` and `proxy.config` before an installation or an upgrade changes anything.
checkHook:
  enabled: true
# For the pods of both hooks, such as to keep a sidecar out.
hookAnnotations: {}

# Leaves the user and the group of the pods to the platform.
openshift: false

clusterDomain: cluster.local
