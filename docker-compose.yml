# Runs the whole pipeline in containers. Images, ports and passwords are in .env.
# For the commands, see docs/tutorial/first-event.md#run-in-containers.

x-service: &service
  # An init process forwards signals and exits when the service dies, so that Docker restarts the container.
  init: true
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

x-task: &task
  init: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: *logging
  # One-shot services report success through their exit code.
  healthcheck: {disable: true}

x-health: &health
  interval: 5s
  timeout: 10s
  retries: 5
  # Allows for a slow start. Compose does not start services that depend on an unhealthy one.
  start_period: 5m

x-passwords:
  - &cdc-password ${OUTBOX_DB_PASSWORD:-}
  - &maintenance-password ${OUTBOX_MAINTENANCE_PASSWORD:-}
  - &recovery-password ${OUTBOX_RECOVERY_PASSWORD:-${OUTBOX_MAINTENANCE_PASSWORD:-}}

# Builds an official image with the stack's configuration files.
x-configured: &configured
  context: .
  dockerfile: dist/compose/Dockerfile
  args:
    POSTGRES_IMAGE: ${POSTGRES_IMAGE}
    PROMETHEUS_IMAGE: ${PROMETHEUS_IMAGE}
    ALERTMANAGER_IMAGE: ${ALERTMANAGER_IMAGE}
    GRAFANA_IMAGE: ${GRAFANA_IMAGE}

# Runs outboxctl from the image that the service "monitor" builds.
x-outboxctl: &outboxctl
  image: ${MONITOR_IMAGE}
  pull_policy: never
  # Each tmpfs in this file replaces an image's anonymous volume, which "docker compose down" would leave behind.
  tmpfs: ["/var/lib/slot-monitor:uid=10001"]
  mem_limit: 512m

x-addresses: &addresses
  JDBC_URL: jdbc:postgresql://postgres:5432/shop
  CONNECT_URL: http://connect:8083
  KAFKA_BOOTSTRAP_SERVERS: kafka:9092

services:
  postgres:
    <<: *service
    image: ${POSTGRES_IMAGE}
    user: postgres
    command:
      - postgres
      # Required for a logical replication slot.
      - --wal_level=logical
      # Lets outboxctl verify check the commit order of events.
      - --track_commit_timestamp=on
    environment:
      POSTGRES_DB: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
      # The default data directory differs between PostgreSQL images.
      PGDATA: /var/lib/postgresql/outbox
    volumes: ["postgres:/var/lib/postgresql", "postgres-socket:/var/run/postgresql"]
    ports: ["${PUBLISH_ADDRESS}:${POSTGRES_PORT}:5432"]
    # Checks over TCP, because the temporary server that initializes the database listens only on a Unix socket.
    healthcheck:
      <<: *health
      test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, postgres]
    shm_size: 128m
    mem_limit: 1g

  # Creates the roles, tables, publication and slot, then exits. It is safe to run again.
  schema:
    <<: *task
    build: {<<: *configured, target: schema}
    # Each "up" builds, so that a changed file reaches its container. Docker's cache makes that quick.
    pull_policy: build
    user: postgres
    depends_on:
      postgres: {condition: service_healthy}
    environment:
      # The server's socket needs no password, so the superuser's can change too.
      PGHOST: /var/run/postgresql
      PGUSER: postgres
      PGDATABASE: shop
      PGOPTIONS: -c client_min_messages=warning
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
      OUTBOX_DB_PASSWORD: *cdc-password
      OUTBOX_MONITOR_PASSWORD: ${OUTBOX_MONITOR_PASSWORD}
      OUTBOX_MAINTENANCE_PASSWORD: *maintenance-password
      OUTBOX_RECOVERY_PASSWORD: *recovery-password
      SHOP_PASSWORD: ${SHOP_PASSWORD}
      # The script refuses these.
      OUTBOX_CDC_PASSWORD: ${OUTBOX_CDC_PASSWORD:+set}
      OUTBOX_UPKEEP_PASSWORD: ${OUTBOX_UPKEEP_PASSWORD:+set}
    volumes: ["postgres-socket:/var/run/postgresql"]
    tmpfs: [/var/lib/postgresql]
    entrypoint: [bash]
    command: [/compose/install-schema.sh]
    mem_limit: 128m

  kafka:
    <<: *service
    image: ${KAFKA_IMAGE}
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      # Containers connect to kafka:9092. Clients on the host connect to localhost and KAFKA_PORT.
      KAFKA_LISTENERS: NETWORK://:9092,HOST://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: NETWORK://kafka:9092,HOST://localhost:${KAFKA_PORT}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: NETWORK:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: NETWORK
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_NUM_PARTITIONS: 3
      # A single broker needs a replication factor of 1.
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      # The default of 50 partitions each would slow down the first start.
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 3
      KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 3
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_HEAP_OPTS: -Xms256m -Xmx512m -XX:+ExitOnOutOfMemoryError
    volumes: ["kafka:/var/lib/kafka/data"]
    tmpfs: ["/etc/kafka/secrets:uid=1000", "/mnt/shared/config:uid=1000"]
    ports: ["${PUBLISH_ADDRESS}:${KAFKA_PORT}:19092"]
    healthcheck:
      <<: *health
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/9092"]
    mem_limit: 1g

  connect:
    <<: *service
    image: ${CONNECT_IMAGE}
    build:
      context: .
      dockerfile: smt-outbox-router/Dockerfile
      args: {KAFKA_IMAGE: "${CONNECT_BASE_IMAGE}", MAVEN_IMAGE: "${MAVEN_IMAGE:-}"}
    pull_policy: build
    depends_on:
      schema: {condition: service_completed_successfully}
      kafka: {condition: service_healthy}
    environment:
      BOOTSTRAP_SERVERS: kafka:9092
      # Safe on this stack's broker. For others, see docs/how-to/install.md#enable-exactly-once.
      CONNECT_EXACTLY_ONCE_SOURCE_SUPPORT: enabled
      # The values of the ${env:...} references that the service "connector" sets.
      OUTBOX_DB_HOST: postgres
      OUTBOX_DB_PORT: 5432
      OUTBOX_DB_NAME: shop
      OUTBOX_DB_USER: outbox_cdc
      OUTBOX_DB_PASSWORD: *cdc-password
      HEAP_OPTS: -Xms256m -Xmx768m
      # Metrics for Prometheus, on port 9404.
      ENABLE_JMX_EXPORTER: "true"
    tmpfs: [/etc/kafka/secrets, /mnt/shared/config, /var/lib/kafka/data]
    # The REST API is unauthenticated: anyone who can reach this port can change every connector.
    ports: ["${PUBLISH_ADDRESS}:${CONNECT_PORT}:8083"]
    # The health check's command is defined in the image, as is the monitor's.
    healthcheck: *health
    # Gives the task time to commit and release its slot.
    stop_grace_period: 30s
    mem_limit: 1536m

  # Deploys the connector, and exits once it delivers events. A failed attempt is retried.
  connector:
    <<: [*task, *outboxctl]
    restart: on-failure:5
    depends_on:
      connect: {condition: service_healthy}
      # That service builds the image.
      monitor: {condition: service_started}
    environment:
      <<: *addresses
      PGUSER: outbox_monitor
      PGPASSWORD: ${OUTBOX_MONITOR_PASSWORD}
    # Reads the connector's file from the checkout, whatever its owner, mode and SELinux label.
    volumes: ["./connector-configs:/connector-configs:ro,z"]
    user: root
    cap_add: [DAC_OVERRIDE]
    entrypoint:
      - outboxctl
      - deploy
      - /connector-configs/outbox-connector.json
      - --set=database.hostname=$${env:OUTBOX_DB_HOST}
      - --set=database.port=$${env:OUTBOX_DB_PORT}
      - --set=database.dbname=$${env:OUTBOX_DB_NAME}
      - --set=database.password=$${env:OUTBOX_DB_PASSWORD}
      - --set=database.sslmode=disable
      - --set=exactly.once.support=required
      - --set=producer.override.transaction.timeout.ms=15000
    command:
      # Waits for Connect and PostgreSQL, because "docker compose restart" does not wait for health checks.
      - --wait=300
      # Keeps a connector that you have changed or paused.
      - --keep-existing

  # Alerts, audits delivery, deletes old events, and recovers a lost slot.
  monitor:
    <<: *service
    image: ${MONITOR_IMAGE}
    build:
      context: .
      dockerfile: monitoring/Dockerfile
      target: compose
      args: {JAVA_IMAGE: "${JAVA_IMAGE}", MAVEN_IMAGE: "${MAVEN_IMAGE:-}"}
    pull_policy: build
    # Does not depend on the connector, so that it can report why a deployment failed.
    depends_on:
      connect: {condition: service_healthy}
    environment:
      MONITOR_TOKEN: ${MONITOR_TOKEN:-}
      OUTBOX_MONITOR_PASSWORD: ${OUTBOX_MONITOR_PASSWORD}
      OUTBOX_MAINTENANCE_PASSWORD: *maintenance-password
      OUTBOX_RECOVERY_PASSWORD: *recovery-password
      # The rest is for "docker compose exec monitor outboxctl ...", whose login can run the repair that an alert names.
      <<: *addresses
      PGUSER: outbox_recovery
      PGPASSFILE: /tmp/pgpass
    entrypoint: [with-logins.sh]
    command: [slot-monitor]
    volumes: ["monitor:/var/lib/slot-monitor"]
    ports: ["${PUBLISH_ADDRESS}:${MONITOR_PORT}:8090"]
    healthcheck: *health
    # Leaves room for outboxctl beside the monitor.
    mem_limit: 1g

  prometheus:
    <<: *service
    build: {<<: *configured, target: prometheus}
    pull_policy: build
    depends_on:
      # Starts after the deployment. "up --wait" also needs this dependency: it treats the exit of a one-shot
      # service as a failure unless another service waits for it.
      connector: {condition: service_completed_successfully}
      monitor: {condition: service_healthy}
      alertmanager: {condition: service_healthy}
    volumes: ["prometheus:/prometheus"]
    ports: ["${PUBLISH_ADDRESS}:${PROMETHEUS_PORT}:9090"]
    healthcheck:
      <<: *health
      test: [CMD, promtool, check, ready]
    mem_limit: 512m

  alertmanager:
    <<: *service
    build: {<<: *configured, target: alertmanager}
    pull_policy: build
    volumes: ["alertmanager:/alertmanager"]
    ports: ["${PUBLISH_ADDRESS}:${ALERTMANAGER_PORT}:9093"]
    healthcheck:
      <<: *health
      test: [CMD, amtool, "--alertmanager.url=http://127.0.0.1:9093", config, show]
    mem_limit: 128m

  grafana:
    <<: *service
    build: {<<: *configured, target: grafana}
    pull_policy: build
    depends_on:
      prometheus: {condition: service_healthy}
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD}
      # Dashboards need no login. Disable this if PUBLISH_ADDRESS is not a loopback address.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/outbox-pipeline.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    volumes: ["grafana:/var/lib/grafana"]
    ports: ["${PUBLISH_ADDRESS}:${GRAFANA_PORT}:3000"]
    healthcheck:
      <<: *health
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"]
    mem_limit: 512m

  # The demo profile adds a writer of order events, and a consumer that deduplicates them with the inbox.
  demo-writer:
    <<: [*service, *outboxctl]
    profiles: [demo]
    depends_on:
      connector: {condition: service_completed_successfully}
    environment: &shop
      PGPASSWORD: ${SHOP_PASSWORD}
    command: [outboxctl, demo, "--jdbc-url=jdbc:postgresql://postgres:5432/shop?user=shop", --bootstrap-servers=kafka:9092]
    # Reports the service as unhealthy while it cannot reach PostgreSQL or Kafka.
    healthcheck: &reaches-both
      <<: *health
      test: [CMD, bash, -c, ": </dev/tcp/postgres/5432 && : </dev/tcp/kafka/9092"]

  demo-consumer:
    <<: [*service, *outboxctl]
    profiles: [demo]
    depends_on:
      connector: {condition: service_completed_successfully}
    environment: *shop
    command: [outboxctl, consume, "--jdbc-url=jdbc:postgresql://postgres:5432/shop?user=shop", --bootstrap-servers=kafka:9092]
    healthcheck: *reaches-both

volumes:
  postgres:
  postgres-socket:
  kafka:
  monitor:
  prometheus:
  alertmanager:
  grafana:
