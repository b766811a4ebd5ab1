# Deploys the slot monitor, which also runs retention and recovers a lost slot. See docs/how-to/tls-and-kubernetes.md#run-on-kubernetes
# Replace the values on the lines that end in "yours".
apiVersion: v1
kind: ConfigMap
metadata:
  name: slot-monitor
  labels:
    app.kubernetes.io/name: slot-monitor
data:
  # For all options, see docs/reference/slot-monitor.md
  monitor.properties: |
    http.address=0.0.0.0
    state.file=/var/lib/slot-monitor/slot-monitor.state
    http.token=${env:OUTBOX_MONITOR_TOKEN:-}
    databases=shop
    database.shop.jdbc.url=jdbc:postgresql://${env:OUTBOX_DB_HOST}:${env:OUTBOX_DB_PORT}/${env:OUTBOX_DB_NAME}
    database.shop.user=${env:OUTBOX_MONITOR_USER}
    database.shop.password=${env:OUTBOX_MONITOR_PASSWORD}
    database.shop.slots=outbox,*
    database.shop.slot.outbox.connector=main/outbox
    database.shop.upkeep.user=${env:OUTBOX_MAINTENANCE_USER}
    database.shop.upkeep.password=${env:OUTBOX_MAINTENANCE_PASSWORD}
    database.shop.recovery.user=${env:PGUSER}
    database.shop.recovery.password=${env:OUTBOX_RECOVERY_PASSWORD}
    connect.clusters=main
    connect.main.url=${env:CONNECT_URL}
    connect.main.kafka.bootstrap.servers=${env:KAFKA_BOOTSTRAP_SERVERS}
---
# Stores the monitor's history and open alerts across restarts.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: slot-monitor
  labels:
    app.kubernetes.io/name: slot-monitor
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 100Mi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: slot-monitor
  labels:
    app.kubernetes.io/name: slot-monitor
spec:
  # Two replicas would both restart a failed task, and send every alert twice.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: slot-monitor
  template:
    metadata:
      labels:
        app.kubernetes.io/name: slot-monitor
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: slot-monitor
          image: "registry.example.com/outbox-monitor:0.13.0" # yours
          env:
            # Connect directly to the primary. A recovery cannot work through a connection pooler.
            - name: OUTBOX_DB_HOST
              value: "postgres" # yours
            - name: OUTBOX_DB_PORT
              value: "5432"
            - name: OUTBOX_DB_NAME
              value: "shop" # yours
            - name: CONNECT_URL
              value: http://outbox-connect-api:8083
            - name: KAFKA_BOOTSTRAP_SERVERS
              value: "my-cluster-kafka-bootstrap:9092" # yours
            - name: OUTBOX_MONITOR_USER
              valueFrom:
                secretKeyRef:
                  name: outbox-monitor
                  key: username
            - name: OUTBOX_MONITOR_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: outbox-monitor
                  key: password
            - name: OUTBOX_MONITOR_TOKEN # enables event lookups on the page
              valueFrom:
                secretKeyRef:
                  name: outbox-monitor
                  key: token
                  optional: true
            - name: OUTBOX_MAINTENANCE_USER
              valueFrom:
                secretKeyRef:
                  name: outbox-maintenance
                  key: username
            - name: OUTBOX_MAINTENANCE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: outbox-maintenance
                  key: password
            - name: OUTBOX_RECOVERY_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: outbox-recovery
                  key: password
            # The rest is also for outboxctl, started with kubectl exec.
            - name: JDBC_URL
              value: "jdbc:postgresql://postgres:5432/shop" # yours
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
          ports:
            - name: http
              containerPort: 8090
          # On a busy node, the JVM can need longer to start than the liveness probe allows.
          startupProbe:
            periodSeconds: 5
            failureThreshold: 60
            timeoutSeconds: 5
            httpGet:
              path: /health/live
              port: http
          livenessProbe:
            timeoutSeconds: 5
            httpGet:
              path: /health/live
              port: http
          # This probe avoids /health/ready, because the Service must still reach a monitor that reports an unavailable database.
          readinessProbe:
            timeoutSeconds: 5
            httpGet:
              path: /health/live
              port: http
          resources:
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              # Leaves room for outboxctl.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: configuration
              mountPath: /etc/slot-monitor
              readOnly: true
            - name: state
              mountPath: /var/lib/slot-monitor
      volumes:
        - name: configuration
          configMap:
            name: slot-monitor
        - name: state
          persistentVolumeClaim:
            claimName: slot-monitor
---
apiVersion: v1
kind: Service
metadata:
  name: slot-monitor
  labels:
    app.kubernetes.io/name: slot-monitor
spec:
  selector:
    app.kubernetes.io/name: slot-monitor
  ports:
    - name: http
      port: 8090
      targetPort: http
---
# Strimzi's own policy admits only the operator and the workers to the REST API.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: slot-monitor-to-connect
  labels:
    app.kubernetes.io/name: slot-monitor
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
              app.kubernetes.io/name: slot-monitor
      ports:
        - port: 8083
