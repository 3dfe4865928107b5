{{- if .Values.metrics.podMonitor }}
{{- $labels := include "slotmesh.labels" (list . "") -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "slotmesh.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (fromJson $labels) .Values.metrics.podMonitorLabels | toJson }}
spec:
  selector:
    matchLabels: {{ $labels }}
  podMetricsEndpoints:
    - port: metrics
      basicAuth:
        username: { name: {{ include "slotmesh.authSecret" . }}, key: username }
        password: { name: {{ include "slotmesh.authSecret" . }}, key: password }
{{- end }}
