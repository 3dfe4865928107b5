{{- define "slotmesh.directives" -}}
{{- if .Values.preset }}
slotmesh-preset: {{ .Values.preset }}
{{- else }}
# A store without the limits of a preset, which would surprise an installation that never asked for one.
{{- $bytes := include "slotmesh.maxmemory" . | int64 | default 1073741824 }}
appendonly: true
slotmesh-durable-eviction: true
repl-diskless-sync-delay: 0
repl-backlog-size: {{ div $bytes 16 | min 67108864 | quote }}
client-output-buffer-limit: replica {{ max $bytes 268435456 }} 0 0
{{- end }}
slotmesh-join: {{ include "slotmesh.seeds" . }}
slotmesh-shards: $(SLOTMESH_SHARDS)
slotmesh-replicas: $(SLOTMESH_REPLICAS)
slotmesh-single-shard: $(SLOTMESH_SINGLE_SHARD)
{{- if not .Values.durable }}
slotmesh-durable: false
appendfsync: everysec
{{- else if not .Values.preset }}
slotmesh-durable: true
appendfsync: always
{{- end }}
{{- if .Values.readLease }}
slotmesh-read-lease: true
{{- end }}
{{- with include "slotmesh.maxmemory" . }}
maxmemory: {{ quote . }}
{{- end }}
{{- if eq (int .Values.replicas) 0 }}
min-replicas-to-write: 0
{{- end }}
# Those of a single shard, so that its backup fits every shape.
cluster-databases: {{ .Values.config.databases | default 16 }}
cluster-node-timeout: {{ int .Values.nodeTimeoutMs }}
# A pod with a new volume gets the users from the cluster.
cluster-sync-users: true
# The nodes learn a pod's new address before the caches of DNS do.
cluster-preferred-endpoint-type: ip
{{- if .Values.metrics.enabled }}
slotmesh-http-port: 9121
{{- end }}
{{- if .Values.tls.enabled }}
{{ include "slotmesh.tlsPort" . }}
port: 0
tls-cluster: true
tls-replication: true
tls-expected-peer-name: {{ include "slotmesh.host" . }}
tls-auto-reload-interval: 60
{{- else }}
slotmesh-secret-file: /run/slotmesh/bus-secret
{{- end }}
{{- end }}

{{- $name := include "slotmesh.name" . }}
{{- $labels := include "slotmesh.labels" (list . "node") -}}
# Gives each pod a name that stays when its address changes.
apiVersion: v1
kind: Service
metadata:
  {{- include "slotmesh.metadata" (list . "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  # A node becomes ready only after it has found the others by these names.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - { name: clients, port: 6379 }
    - { name: bus, port: 16379 }
---
# The shape is outside of the pods' template, so that a change of it restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "slotmesh.metadata" (list . "-shape") | nindent 2 }}
data:
  shards: {{ int .Values.shards | quote }}
  replicas: {{ int .Values.replicas | quote }}
  singleShard: {{ quote .Values.singleShard }}
  {{- /* A release that shrinks to one shard must not enter the mode at the next restart of its pods. */}}
  {{- $installed := (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-shape" $name)).data }}
  {{- $mayBegin := or (not $installed) (eq (get $installed "single-shard") "yes") }}
  single-shard: {{ and .Values.singleShard (eq (int .Values.shards) 1) $mayBegin | ternary "yes" "no" | quote }}
  preset: {{ .Values.preset | default "store" }}
  durable: {{ quote .Values.durable }}
  tls.enabled: {{ quote .Values.tls.enabled }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "slotmesh.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ include "slotmesh.nodeCount" . }}
  # No node is ready before the others run.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations: {{ toJson .Values.nodes.annotations }}
    spec:
      {{- include "slotmesh.pod" (list . "node") | nindent 6 }}
      # For the failover, and for the last save.
      terminationGracePeriodSeconds: 120
      # The nodes can spread each shard only if no machine has more than its share of the pods.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.nodes.spread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{ $labels }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ $labels }}
      {{- if eq .Values.nodes.spread "preferred" }}
      # The scheduler ignores both soft constraints on machines without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ $labels }}
      {{- end }}
      containers:
        - name: node
          {{- include "slotmesh.container" (list . "node") | nindent 10 }}
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: SLOTMESH_HOSTNAME
              value: $(POD_NAME).{{ include "slotmesh.nodeDomain" . }}
            - name: SLOTMESH_MACHINE
              valueFrom:
                fieldRef: { fieldPath: spec.nodeName }
            - name: SLOTMESH_ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
            - name: SLOTMESH_SHARDS
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-shape, key: shards }
            - name: SLOTMESH_REPLICAS
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-shape, key: replicas }
            - name: SLOTMESH_SINGLE_SHARD
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-shape, key: single-shard }
          workingDir: /var/lib/slotmesh
          args:
            - slotmesh-container
            - start
            {{- $directives := mergeOverwrite (include "slotmesh.directives" . | fromYaml) .Values.config }}
            {{- include "slotmesh.flags" $directives | trim | nindent 12 }}
          ports:
            - { name: clients, containerPort: 6379 }
            - { name: bus, containerPort: 16379 }
            {{- if .Values.metrics.enabled }}
            - { name: metrics, containerPort: 9121 }
            {{- end }}
          resources: {{ toJson .Values.nodes.resources }}
          livenessProbe:
            exec:
              command: [slotmesh-container, live]
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [slotmesh-container, ready]
            periodSeconds: 5
            timeoutSeconds: 10
            # Only rollouts and evictions depend on it, and they should stop at once.
            failureThreshold: 1
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.nodes.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.nodes.storage }}
