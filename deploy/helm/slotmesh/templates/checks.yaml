{{- /* Refuses values that the schema cannot judge. check-hook.yaml judges the directives. */}}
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
{{- if and .Values.metrics.alerts (not .Values.metrics.enabled) }}
{{- fail "metrics.alerts needs metrics.enabled" }}
{{- end }}
{{- range $name, $values := dict "nodes" .Values.nodes "proxy" .Values.proxy "backup" (include "slotmesh.backup" . | fromYaml) }}
{{- with $limit := (($values.resources).limits).memory }}
{{- $bytes := include "slotmesh.bytes" $limit | int64 }}
{{- $mebibytesMin := and (eq $name "nodes") (not (include "slotmesh.maxmemory" $)) | ternary 384 64 }}
{{- if lt $bytes (mul $mebibytesMin 1048576) }}
{{- fail (printf "%s.resources.limits.memory must be at least %dMi" $name $mebibytesMin) }}
{{- end }}
{{- if lt $bytes (($values.resources.requests).memory | default 0 | include "slotmesh.bytes" | int64) }}
{{- fail (printf "%s.resources.requests.memory is above the limit of %v: set both" $name $limit) }}
{{- end }}
{{- end }}
{{- $volumes := list }}
{{- range $values.extraVolumes }}
{{- if has .name (concat $volumes (list "tmp" "keys" "data")) }}
{{- fail (printf "%s.extraVolumes: the name %s is taken" $name .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range $values.extraVolumeMounts }}
{{- if not (has .name $volumes) }}
{{- fail (printf "%s.extraVolumeMounts: extraVolumes has no %s" $name .name) }}
{{- end }}
{{- end }}
{{- end }}
{{- $maxmemory := include "slotmesh.maxmemory" . }}
{{- if not (or $maxmemory ((.Values.nodes.resources).limits).memory (hasKey .Values.config "slotmesh-memory-limit")) }}
{{- fail "a preset needs nodes.resources.limits.memory or maxmemory, or each node would take its whole machine" }}
{{- end }}
{{- if and (int64 $maxmemory) (lt (int64 $maxmemory) 1048576) }}
{{- fail (printf "maxmemory is %s bytes, so no write could succeed: give a unit, as in 512mb" $maxmemory) }}
{{- end }}
{{- with $limit := and .Values.preset ((.Values.nodes.resources).limits).memory }}
{{- if ge (int64 $maxmemory) (include "slotmesh.bytes" $limit | int64) }}
{{- fail (printf "maxmemory does not fit into the nodes' limit of %v: leave it to the preset, or raise the limit" $limit) }}
{{- end }}
{{- end }}
{{- range ((lookup "apps/v1" "StatefulSet" .Release.Namespace (include "slotmesh.name" .)).spec).volumeClaimTemplates }}
{{- if ne (include "slotmesh.bytes" .spec.resources.requests.storage) (include "slotmesh.bytes" $.Values.nodes.storage) }}
{{- fail "a StatefulSet cannot change nodes.storage: follow `Enlarge the volumes` in docs/kubernetes.md" }}
{{- end }}
{{- end }}
{{- with $installed := (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-shape" (include "slotmesh.name" .))).data }}
{{- if and (hasKey $installed "singleShard") (ne $installed.singleShard (toString $.Values.singleShard)) }}
{{- fail "singleShard is fixed at the installation: switch the mode with `slotmesh-container tool single-shard localhost:6379 on` or `off` in a pod" }}
{{- end }}
{{- range $name, $value := dict "durable" $.Values.durable "tls.enabled" $.Values.tls.enabled "preset" ($.Values.preset | default "store") }}
{{- if ne (get (merge $installed (dict "preset" "store")) $name) (toString $value) }}
{{- fail (printf "%s is fixed at the installation: install a second release, and restore a backup there" $name) }}
{{- end }}
{{- end }}
{{- end }}
