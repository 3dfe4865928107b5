# Deprecated: use the Helm chart of docs/kubernetes.md, and move the data there with `slotmesh import` or a backup.
#
# Six nodes. They need the secret `slotmesh` with the key `password`, and then:
#   kubectl exec slotmesh-0 -- slotmesh-container tool create slotmesh-{0..5}.slotmesh:6379 --replicas 1 --yes
# Scale up before `add-node`, and down after `remove-node`. A rollout stops at a pod that has lost its volume, until you run
# `add-node --replica` for it and `remove-node` with its former id.

# Gives each pod a name that stays when its address changes.
apiVersion: v1
kind: Service
metadata:
  name: slotmesh
spec:
  clusterIP: None
  # A replica becomes ready only after it has found its primary by this name.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: slotmesh
  ports:
    - name: clients
      port: 6379
    - name: bus
      port: 16379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: slotmesh
spec:
  serviceName: slotmesh
  replicas: 6
  # After a restart of all pods, the first one may be a replica that waits for the last one.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: slotmesh
  template:
    metadata:
      labels:
        app.kubernetes.io/name: slotmesh
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # For the failover, and for the last save.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      # A shard can only be spread over the machines that have pods.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: slotmesh
      containers:
        - name: node
          # Replace it with the image that you have built and pushed.
          image: registry.example/slotmesh:0.7.0
          args: [slotmesh-container, start, --maxmemory, 1gb]
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: slotmesh
                  key: password
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SLOTMESH_MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: SLOTMESH_HOSTNAME
              value: $(POD_NAME).slotmesh.$(POD_NAMESPACE).svc.cluster.local
          ports:
            - name: clients
              containerPort: 6379
            - name: bus
              containerPort: 16379
          resources:
            requests:
              cpu: "1"
              memory: 1792Mi
            limits:
              memory: 1792Mi
          livenessProbe:
            exec:
              command: [slotmesh-container, live]
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [slotmesh-container, ready]
            periodSeconds: 10
            timeoutSeconds: 10
          lifecycle:
            preStop:
              exec:
                command: [slotmesh-container, step-down]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/slotmesh
            # The root file system is read-only, and io-threads needs a temporary folder.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 16Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 8Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: slotmesh
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: slotmesh
