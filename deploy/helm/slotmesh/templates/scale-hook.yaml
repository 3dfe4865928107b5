{{- /*
A StatefulSet removes its last pods, whatever they hold. So the cluster gets its new shape first, and Helm continues only when
those pods may stop. An upgrade that removes no pod does not wait. A rollback uses the hook that was rendered with its revision,
which cannot know the number of pods.
*/}}
{{- if .Values.scaleHook.enabled }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "slotmesh.name" .) }}
{{- $keepsAllPods := and $installed (le (int $installed.spec.replicas) (include "slotmesh.nodeCount" . | int)) }}
{{- range $event := list "upgrade" "rollback" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "slotmesh.metadata" (list $ (printf "-%s" $event)) | nindent 2 }}
  annotations:
    helm.sh/hook: pre-{{ $event }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {{ include "slotmesh.labels" (list $ "scale") }}
      annotations: {{ $.Values.hookAnnotations | default dict | toJson }}
    spec:
      {{- include "slotmesh.pod" (list $ "scale") | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: scale
          {{- include "slotmesh.container" (list $ "scale") | nindent 10 }}
          args:
            - slotmesh-container
            - tool
            - scale
            - {{ include "slotmesh.seeds" $ | splitList "," | first }}
            {{- include "slotmesh.flags" (pick $.Values "shards" "replicas") | trim | nindent 12 }}
            - --yes
            {{- if and $keepsAllPods (eq $event "upgrade") }}
            - --no-wait
            {{- end }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 256Mi }
{{- end }}
{{- end }}
