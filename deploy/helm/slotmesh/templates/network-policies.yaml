{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
{{- range $component, $clients := dict "node" $policy.clusterClients "proxy" $policy.clients }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "slotmesh.metadata" (list $ (printf "-%s" $component)) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ include "slotmesh.labels" (list $ $component) }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 6379 }]
      from:
        - podSelector:
            matchLabels: {{ include "slotmesh.labels" (list $ "") }}
        {{- range $clients }}
        - {{ toJson . }}
        {{- end }}
    {{- if eq $component "node" }}
    - ports: [{ port: 16379 }]
      from:
        - podSelector:
            matchLabels: {{ include "slotmesh.labels" (list $ "node") }}
    {{- end }}
    {{- if and $.Values.metrics.enabled $policy.monitors }}
    - ports: [{ port: 9121 }]
      from: {{ toJson $policy.monitors }}
    {{- end }}
{{- end }}
{{- end }}
