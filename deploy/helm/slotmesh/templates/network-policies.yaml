{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
{{- $components := dict "node" $policy.clusterClients "proxy" $policy.clients }}
{{- if (.Values.backup).enabled }}{{ $_ := set $components "backup" list }}{{ end }}
{{- range $component, $clients := $components }}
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
    {{- if ne $component "backup" }}
    - ports: [{ port: 6379 }{{ if and (eq $component "proxy") ($.Values.rest).existingSecret }}, { port: 8079 }{{ end }}]
      from:
        - podSelector:
            matchLabels: {{ include "slotmesh.labels" (list $ "") }}
        {{- range $clients }}
        - {{ toJson . }}
        {{- end }}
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
