{{- if .Values.disruptionBudget.enabled }}
{{- range $component := list "node" "proxy" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "slotmesh.metadata" (list $ (printf "-%s" $component)) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "slotmesh.labels" (list $ $component) }}
{{- end }}
{{- end }}
