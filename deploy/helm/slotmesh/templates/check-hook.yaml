{{- /*
Only the image knows its directives and settings, so it judges them before any pod gets them. The release's Secrets and its
ConfigMap may not exist yet.
*/}}
{{- if dig "enabled" true (.Values.checkHook | default dict) }}
{{- $shape := dict "slotmesh-shards" .Values.shards "slotmesh-replicas" .Values.replicas "slotmesh-single-shard" false }}
{{- $limit := include "slotmesh.bytes" (dig "resources" "limits" "memory" "1Ti" .Values.nodes) }}
{{- $directives := mergeOverwrite (dict "slotmesh-memory-limit" $limit) (include "slotmesh.directives" . | fromYaml) .Values.config $shape }}
{{- $settings := mergeOverwrite (include "slotmesh.proxySettings" . | fromYaml) (dict "bind" "127.0.0.1") .Values.proxy.config }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "slotmesh.metadata" (list . "-check") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{ include "slotmesh.labels" (list . "check") }}
      annotations: {{ .Values.hookAnnotations | default dict | toJson }}
    spec:
      {{- include "slotmesh.pod" (list . "check") | nindent 6 }}
      restartPolicy: Never
      containers:
        {{- range $name, $flags := dict "node" $directives "proxy" $settings }}
        - name: {{ $name }}
          {{- include "slotmesh.container" (list $ "check") | nindent 10 }}
          args:
            - slotmesh-container
            {{- eq $name "node" | ternary (list "start" "--print-config") (list "tool" "proxy" "--check-config") | toYaml | nindent 12 }}
            {{- include "slotmesh.flags" $flags | trim | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 256Mi }
        {{- end }}
{{- end }}
