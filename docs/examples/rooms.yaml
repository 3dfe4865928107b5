# Three pods of rooms.mjs.
apiVersion: v1
kind: Service
metadata: { name: rooms-members }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: rooms }
  ports: [{ name: members, port: 7946 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: rooms }
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: rooms }
  template:
    metadata:
      labels: { app: rooms }
    spec:
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: rooms }
      containers:
        - name: rooms
          image: example/rooms
          command: [node, rooms.mjs]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: MEMBER_SECRET
              valueFrom: { secretKeyRef: { name: rooms, key: secret } }
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 2
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: rooms }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: rooms }
