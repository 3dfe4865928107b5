{{/* The name of the StatefulSet and of the clients' Service. It leaves room for the suffixes of pods and jobs. */}}
{{- define "slotmesh.name" -}}
{{- $name := contains "slotmesh" .Release.Name | ternary .Release.Name (printf "%s-slotmesh" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,47}$" $name) -}}
{{- fail (printf "%s must be a DNS label of at most 48 characters: choose another name for the release" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The host for clients. It is also the one name that nodes, proxies and tools expect in a certificate. */}}
{{- define "slotmesh.host" -}}
{{ include "slotmesh.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "slotmesh.nodeDomain" -}}
{{ include "slotmesh.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "slotmesh.nodeCount" -}}
{{ mul .Values.shards (add1 .Values.replicas) }}
{{- end }}

{{/* The first three pods. A fixed list cannot found two clusters, as partial answers for a service's name could. */}}
{{- define "slotmesh.seeds" -}}
{{- range $i := until (include "slotmesh.nodeCount" . | min 3 | int) -}}
{{ if $i }},{{ end }}{{ include "slotmesh.name" $ }}-{{ $i }}.{{ include "slotmesh.nodeDomain" $ }}:6379
{{- end -}}
{{- end }}

{{- define "slotmesh.authSecret" -}}
{{ .Values.auth.existingSecret | default (include "slotmesh.name" .) }}
{{- end }}

{{- define "slotmesh.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "slotmesh.name" .)) }}
{{- end }}

{{/* Takes the root and a component, or "" for all. Returns one line. */}}
{{- define "slotmesh.labels" -}}
{{- $labels := dict "app.kubernetes.io/name" "slotmesh" "app.kubernetes.io/instance" (first .).Release.Name -}}
{{- with last . }}{{ $_ := set $labels "app.kubernetes.io/component" . }}{{ end -}}
{{- toJson $labels -}}
{{- end }}

{{/* Takes the root and the suffix of the object's name. */}}
{{- define "slotmesh.metadata" -}}
name: {{ include "slotmesh.name" (first .) }}{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "slotmesh.labels" (list (first .) "") }}
{{- end }}

{{/* Turns a map of settings into arguments. YAML reads `yes` as true, and Helm would print a large number with an exponent. */}}
{{- define "slotmesh.flags" -}}
{{- range $name, $value := . }}
- --{{ $name }}
{{- if kindIs "bool" $value }}
- {{ ternary "yes" "no" $value | quote }}
{{- else }}
- {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings of the port for clients, which nodes and proxies share. */}}
{{- define "slotmesh.tlsPort" -}}
tls-port: 6379
tls-cert-file: /run/slotmesh/tls.crt
tls-key-file: /run/slotmesh/tls.key
tls-ca-cert-file: /run/slotmesh/ca.crt
tls-auth-clients: {{ .Values.tls.authClients }}
{{- end }}

{{/* The bytes of a quantity of Kubernetes. */}}
{{- define "slotmesh.bytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
{{- $factors := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- get $factors $unit | required (printf "%v is no size of Kubernetes, such as 512Mi or 2Gi" .) | mulf (toString . | trimSuffix $unit) | int64 -}}
{{- end }}

{{/* The nodes' maxmemory in bytes. Empty if the preset chooses it. */}}
{{- define "slotmesh.maxmemory" -}}
{{- $given := dig "maxmemory" (.Values.maxmemory | default (empty .Values.preset | ternary "1gb" "")) .Values.config | toString -}}
{{- with $given -}}
{{- upper . | replace "KB" "Ki" | replace "MB" "Mi" | replace "GB" "Gi" | trimSuffix "B" | replace "K" "k" | replace "ki" "Ki" | include "slotmesh.bytes" -}}
{{- end -}}
{{- end }}

{{/* `--reuse-values` ignores a newer values.yaml, so every value that 0.5.0 lacks may be missing. */}}
{{- define "slotmesh.backup" -}}
{{- $resources := fromYaml "{ requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 1Gi } }" -}}
{{- mergeOverwrite (dict "every" "1d" "keep" 7 "storage" "16Gi" "resources" $resources) (.Values.backup | default dict) | toYaml -}}
{{- end }}

{{/* What all pods share. Takes the root and the component. A proxy does not get the bus's secret. It ends inside `volumes`. */}}
{{- define "slotmesh.pod" -}}
{{- $root := first . -}}
{{- $isProxy := eq (last .) "proxy" -}}
{{- $values := get $root.Values (last .) | default $root.Values.nodes -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson $root.Values.image.pullSecrets }}
nodeSelector: {{ $values.nodeSelector | default dict | toJson }}
tolerations: {{ $values.tolerations | default list | toJson }}
{{- with $values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  {{- if not $root.Values.openshift }}
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
volumes:
  - name: tmp
    emptyDir: { sizeLimit: 16Mi }
  {{- range ne (last .) "scale" | ternary $values.extraVolumes list }}
  - {{ toJson . }}
  {{- end }}
  {{- if eq (last .) "check" }}
  {{- else if $root.Values.tls.enabled }}
  - name: keys
    secret:
      secretName: {{ include "slotmesh.tlsSecret" $root }}
  {{- else if not $isProxy }}
  - name: keys
    secret:
      secretName: {{ include "slotmesh.authSecret" $root }}
      items: [{ key: bus-secret, path: bus-secret }]
  {{- end }}
{{- end }}

{{/* What all containers share. Takes the root and the component. It ends inside `env`, so that the caller can add variables. */}}
{{- define "slotmesh.container" -}}
{{- $root := first . -}}
{{- $image := $root.Values.image -}}
{{- $values := get $root.Values (last .) | default $root.Values.nodes -}}
{{- $isCheck := eq (last .) "check" -}}
{{- $hasKeys := and (not $isCheck) (or $root.Values.tls.enabled (ne (last .) "proxy")) -}}
image: "{{ required "set image.repository to the image that you have built and pushed" $image.repository }}:{{ $image.tag | default $root.Chart.Version }}"
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
volumeMounts:
  - { name: tmp, mountPath: /tmp }
  {{- if $hasKeys }}
  - { name: keys, mountPath: /run/slotmesh, readOnly: true }
  {{- end }}
  {{- if has (last .) (list "node" "backup") }}
  - { name: data, mountPath: /var/lib/slotmesh }
  {{- end }}
  {{- range ne (last .) "scale" | ternary $values.extraVolumeMounts list }}
  - {{ toJson . }}
  {{- end }}
env:
  {{- if $isCheck }}
  - { name: REDISCLI_AUTH, value: unused }
  - { name: SLOTMESH_HOSTNAME, value: localhost }
  {{- else }}
  - name: REDISCLI_AUTH
    valueFrom:
      secretKeyRef: { name: {{ include "slotmesh.authSecret" $root }}, key: password }
  {{- end }}
  {{- if and $hasKeys $root.Values.tls.enabled }}
  - name: SLOTMESH_TOOL_FLAGS
    value: --tls --cacert /run/slotmesh/ca.crt --cert /run/slotmesh/tls.crt --key /run/slotmesh/tls.key --sni {{ include "slotmesh.host" $root }}
  {{- else if $hasKeys }}
  - name: SLOTMESH_TOOL_FLAGS
    value: --secret-file /run/slotmesh/bus-secret
  {{- end }}
{{- end }}
