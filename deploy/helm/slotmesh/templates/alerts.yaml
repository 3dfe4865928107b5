{{- define "slotmesh.alerts" -}}
{{- $name := include "slotmesh.name" . }}
{{- $nodes := printf "namespace=%q,pod=~\"%s-[0-9]+\"" .Release.Namespace $name }}
{{- $all := printf "{%s}" $nodes }}
{{- $volumes := printf "{namespace=%q,persistentvolumeclaim=~\"data-%s-[0-9]+|%s\"}" .Release.Namespace $name ((.Values.backup).existingClaim | default (printf "%s-backup" $name)) }}
SlotmeshShardDown:
  expr: absent(sum(slotmesh_slots_owned{{ $all }} and slotmesh_ready == 1 unless slotmesh_durable_down == 1) >= 16384)
  for: 2m
  severity: critical
  summary: Slots are not served. Run `check`, and follow the runbook Recover.
SlotmeshWritesStall:
  expr: max by (pod) (slotmesh_durable_info{ {{- $nodes }},stall!="none"})
  for: 5m
  severity: critical
  summary: Durable writes wait. `check` names the cause.
SlotmeshDiskFails:
  expr: redis_aof_last_write_status{{ $all }} == 0 or redis_aof_last_bgrewrite_status{{ $all }} == 0 or redis_rdb_last_bgsave_status{{ $all }} == 0 or slotmesh_config_save_failing{{ $all }} == 1
  for: 2m
  severity: critical
  summary: A node cannot write its files. Its log names the cause.
SlotmeshNodeMissing:
  expr: absent(sum(slotmesh_ready{{ $all }}) >= {{ include "slotmesh.nodeCount" . }})
  for: 15m
  summary: A node is down or not ready. `kubectl describe pod` names the cause.
SlotmeshProxiesDown:
  expr: absent(sum(up{namespace={{ quote .Release.Namespace }},pod=~"{{ $name }}-proxy-.*"}) > 0)
  for: 2m
  severity: critical
  summary: No proxy runs.
SlotmeshMemoryFull:
  expr: redis_memory_used_bytes{{ $all }} / (redis_memory_max_bytes > 0) > 0.9 unless on (namespace, pod) redis_instance_info{maxmemory_policy=~"allkeys.*"}
  for: 10m
  summary: Writes will soon be refused. Add memory or a shard.
SlotmeshVolumeFull:
  expr: kubelet_volume_stats_available_bytes{{ $volumes }} / kubelet_volume_stats_capacity_bytes < 0.2
  for: 10m
  summary: A volume is nearly full. Follow the runbook Enlarge the volumes.
SlotmeshLostWrites:
  expr: slotmesh_lost_writes_files{{ $all }} > 0 or increase(slotmesh_lost_writes_unsaved_total{{ $all }}[1h]) > 0
  for: 1m
  summary: A node has given up writes. Inspect them with `slotmesh lost-writes`.
{{- if (.Values.backup).enabled }}
SlotmeshBackupOld:
  expr: absent(slotmesh_backup_age_seconds{namespace={{ quote .Release.Namespace }},pod=~"{{ $name }}-backup-.*"} < 1.5 * slotmesh_backup_interval_seconds)
  for: 30m
  summary: A backup is overdue. The log of the backup pod names the cause.
{{- end }}
{{- end }}

{{- if .Values.metrics.alerts }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "slotmesh.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (include "slotmesh.labels" (list . "") | fromJson) .Values.metrics.podMonitorLabels | toJson }}
spec:
  groups:
    - name: {{ include "slotmesh.name" . }}
      rules:
        {{- range $name, $alert := include "slotmesh.alerts" . | fromYaml }}
        - alert: {{ $name }}
          expr: {{ quote $alert.expr }}
          for: {{ $alert.for }}
          labels: {{ dict "severity" ($alert.severity | default "warning") "namespace" $.Release.Namespace "release" $.Release.Name | toJson }}
          annotations: {{ pick $alert "summary" | toJson }}
        {{- end }}
{{- end }}
