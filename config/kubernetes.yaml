# Three nodes in Kubernetes, with the image of config/Dockerfile: kubectl apply -f kubernetes.yaml
# Clients in the same namespace connect to weir:9092. Everybody there may do everything: docs/reference/security.md.
apiVersion: v1
kind: Service
metadata:
  name: weir
spec:
  clusterIP: None
  # The nodes have to find each other before one of them can be ready.
  publishNotReadyAddresses: true
  selector: { app: weir }
  ports:
    - { name: clients, port: 9092 }
    - { name: controllers, port: 10092 }
    - { name: http, port: 8080 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: weir
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: weir }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir
spec:
  serviceName: weir
  replicas: 3
  # One node alone is never ready, so the next must not wait for it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: weir }
  template:
    metadata:
      labels: { app: weir }
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: { fsGroup: 1000 }
      containers:
        - name: weir
          image: weir:latest
          command: [sh, -c]
          args:
            - >-
              exec weir start --node-id $((${HOSTNAME##*-} + 1)) --data-dir /data/node
              --listen 0.0.0.0:9092 --http 0.0.0.0:8080
              --voters 1@weir-0.weir:10092,2@weir-1.weir:10092,3@weir-2.weir:10092
              --set advertised.listeners=PLAINTEXT://$HOSTNAME.weir:9092
              --set default.replication.factor=3 --set min.insync.replicas=2
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /readyz, port: http }
          livenessProbe:
            httpGet: { path: /healthz, port: http }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
