{{- define "slotmesh.proxySettings" -}}
cluster: {{ include "slotmesh.seeds" . }}
# Loopback is for `kubectl port-forward`.
bind: $(POD_IP),127.0.0.1
pass-login: true
metrics-port: 9121
drain-seconds: 5
{{- if (.Values.rest).existingSecret }}
rest-port: 8079
rest-tls: {{ .Values.tls.enabled }}
{{- end }}
{{- if .Values.tls.enabled }}
{{ include "slotmesh.tlsPort" . }}
node-tls: true
node-cacert: /run/slotmesh/ca.crt
node-cert: /run/slotmesh/tls.crt
node-key: /run/slotmesh/tls.key
node-sni: {{ include "slotmesh.host" . }}
{{- else }}
port: 6379
{{- end }}
{{- end }}

{{- $labels := include "slotmesh.labels" (list . "proxy") -}}
# The one address for clients.
apiVersion: v1
kind: Service
metadata:
  {{- include "slotmesh.metadata" (list . "") | nindent 2 }}
  annotations: {{ .Values.proxy.serviceAnnotations | default dict | toJson }}
spec:
  type: {{ .Values.proxy.serviceType }}
  selector: {{ $labels }}
  ports:
    - { name: clients, port: 6379 }
    {{- if (.Values.rest).existingSecret }}
    - { name: rest, port: 8079 }
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "slotmesh.metadata" (list . "-proxy") | nindent 2 }}
spec:
  replicas: {{ int .Values.proxy.count }}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations: {{ toJson .Values.proxy.annotations }}
    spec:
      {{- include "slotmesh.pod" (list . "proxy") | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ $labels }}
      containers:
        - name: proxy
          {{- include "slotmesh.container" (list . "proxy") | nindent 10 }}
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            {{- with (.Values.rest).existingSecret }}
            - name: SLOTMESH_REST_TOKEN
              valueFrom:
                secretKeyRef: { name: {{ quote . }}, key: token }
            - name: SLOTMESH_REST_READONLY_TOKEN
              valueFrom:
                secretKeyRef: { name: {{ quote . }}, key: readonly-token, optional: true }
            {{- end }}
          args:
            - slotmesh-container
            - tool
            - proxy
            {{- $settings := mergeOverwrite (include "slotmesh.proxySettings" . | fromYaml) .Values.proxy.config }}
            {{- include "slotmesh.flags" $settings | trim | nindent 12 }}
          ports:
            - { name: clients, containerPort: 6379 }
            - { name: metrics, containerPort: 9121 }
          resources: {{ toJson .Values.proxy.resources }}
          livenessProbe:
            httpGet: { path: /metrics, port: 9121 }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /ready, port: 9121 }
            periodSeconds: 5
            timeoutSeconds: 5
