{{- /* Refuses values that the schema cannot judge. */}}
{{- $count := include "slotmesh.nodeCount" . | int }}
{{- if and .Values.durable (lt $count 3) }}
{{- fail "durable writes need three nodes: raise shards or replicas, or set durable=false" }}
{{- end }}
{{- if and .Values.auth.password .Values.auth.existingSecret }}
{{- fail "give either auth.password or auth.existingSecret" }}
{{- end }}
{{- if and (or .Values.tls.existingSecret .Values.tls.authClients) (not .Values.tls.enabled) }}
{{- fail "tls.existingSecret and tls.authClients need tls.enabled" }}
{{- end }}
{{- if and .Values.tls.authClients (not .Values.tls.existingSecret) }}
{{- fail "tls.authClients needs tls.existingSecret: the chart's own authority cannot sign for clients" }}
{{- end }}
{{- if and .Values.metrics.podMonitor (not .Values.metrics.enabled) }}
{{- fail "metrics.podMonitor needs metrics.enabled" }}
{{- end }}
{{- with $installed := (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-shape" (include "slotmesh.name" .))).data }}
{{- if and (hasKey $installed "singleShard") (ne $installed.singleShard (toString $.Values.singleShard)) }}
{{- fail "singleShard is fixed at the installation: switch the mode with `slotmesh-container tool single-shard localhost:6379 on` or `off` in a pod" }}
{{- end }}
{{- range $name, $value := dict "durable" $.Values.durable "tls.enabled" $.Values.tls.enabled }}
{{- if ne (get $installed $name) (toString $value) }}
{{- fail (printf "%s is fixed at the installation: install a second release, and restore a backup there" $name) }}
{{- end }}
{{- end }}
{{- end }}
