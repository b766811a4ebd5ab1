# Recovers a lost slot automatically. If that could lose events, it logs the reason instead. See docs/how-to/run-on-kubernetes.md
# Replace the values on the lines that end in "yours".
apiVersion: apps/v1
kind: Deployment
metadata:
  name: slot-recovery
  labels:
    app.kubernetes.io/name: slot-recovery
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: slot-recovery
  template:
    metadata:
      labels:
        app.kubernetes.io/name: slot-recovery
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: slot-recovery
          image: "registry.example.com/outbox-monitor:0.12.0" # yours
          command: [outboxctl, slot, recover, --watch, --connector=outbox]
          env:
            # Connect directly to the primary, not through a connection pooler.
            - name: JDBC_URL
              value: "jdbc:postgresql://postgres:5432/shop" # yours
            - name: CONNECT_URL
              value: http://outbox-connect-api:8083
            - name: KAFKA_BOOTSTRAP_SERVERS
              value: "my-cluster-kafka-bootstrap:9092" # yours
            - name: PGUSER
              valueFrom:
                secretKeyRef:
                  name: outbox-recovery
                  key: username
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef:
                  name: outbox-recovery
                  key: password
          resources:
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              # Leaves room for a second outboxctl, started with kubectl exec.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
---
# Strimzi's own policy admits only the operator and the workers to the REST API.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: slot-recovery-to-connect
  labels:
    app.kubernetes.io/name: slot-recovery
spec:
  podSelector:
    matchLabels:
      strimzi.io/kind: KafkaConnect
      strimzi.io/cluster: outbox
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: slot-recovery
      ports:
        - port: 8083
