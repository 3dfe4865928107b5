{{- /* A pod that keeps running, unlike a CronJob's: it serves the age of the backups, and a restore runs in it. */}}
{{- $backup := include "slotmesh.backup" . | fromYaml }}
{{- if $backup.enabled }}
{{- $labels := include "slotmesh.labels" (list . "backup") }}
{{- if not $backup.existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "slotmesh.metadata" (list . "-backup") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $backup.storage }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "slotmesh.metadata" (list . "-backup") | nindent 2 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations: {{ $backup.annotations | default dict | toJson }}
    spec:
      {{- include "slotmesh.pod" (list . "backup") | nindent 6 }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ $backup.existingClaim | default (printf "%s-backup" (include "slotmesh.name" .)) | quote }}
      containers:
        - name: backup
          {{- include "slotmesh.container" (list . "backup") | nindent 10 }}
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
          workingDir: /var/lib/slotmesh
          args:
            - slotmesh-container
            - tool
            - backup
            - {{ include "slotmesh.seeds" . }}
            - backups
            {{- include "slotmesh.flags" (pick $backup "every" "keep") | trim | nindent 12 }}
          {{- if .Values.metrics.enabled }}
            - --metrics-port=9121
            - --bind=$(POD_IP)
          ports:
            - { name: metrics, containerPort: 9121 }
          {{- end }}
          resources: {{ toJson $backup.resources }}
        {{- range $backup.extraContainers }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
