{{- /* An upgrade reads the installed values again. The Secrets outlast `helm uninstall`, as the volumes that need them do. */}}
{{- $name := include "slotmesh.name" . }}
{{- if not .Values.auth.existingSecret }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "slotmesh.metadata" (list . "") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  username: {{ b64enc "default" }}
  password: {{ coalesce (trimAll "\r\n" .Values.auth.password | b64enc) $kept.password (randAlphaNum 40 | b64enc) | quote }}
  bus-secret: {{ get $kept "bus-secret" | default (randAlphaNum 64 | b64enc) | quote }}
{{- end }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  {{- include "slotmesh.metadata" (list . "-tls") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "slotmesh.tlsSecret" .)).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $host := include "slotmesh.host" . }}
  {{- $hosts := list $name (trimSuffix ".svc" $host) $host (printf "%s.%s" $host .Values.clusterDomain) (printf "*.%s" (include "slotmesh.nodeDomain" .)) }}
  {{- $authority := genCA (printf "%s-ca" $name) 3650 }}
  {{- $certificate := genSignedCert $name nil $hosts 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
