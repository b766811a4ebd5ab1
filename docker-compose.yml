# The whole pipeline in containers. Images, ports and passwords are in .env;
# docs/how-to/run-the-stack-in-containers.md tells how to start, look at, change and end it.

x-service: &service
  # As process 1, so that a part which is killed inside ends its container, and is started again.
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
  # It ends, and its exit code tells.
  healthcheck: {disable: true}

x-health: &health
  interval: 5s
  timeout: 10s
  retries: 5
  # On a busy machine. A part that is called unhealthy ends the start of those that wait for it.
  start_period: 5m

services:
  postgres:
    <<: *service
    image: ${POSTGRES_IMAGE}
    user: postgres
    command:
      - postgres
      # Without it there is no logical slot.
      - --wal_level=logical
      # With it outboxctl verify can tell the order in which events were committed.
      - --track_commit_timestamp=on
    environment:
      POSTGRES_DB: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD}
      # The same folder in the images of all versions.
      PGDATA: /var/lib/postgresql/outbox
    volumes: ["postgres:/var/lib/postgresql"]
    ports: ["${PUBLISH_ADDRESS}:${POSTGRES_PORT}:5432"]
    # By TCP: while the database is being made, it listens on its socket alone.
    healthcheck:
      <<: *health
      test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, postgres]
    shm_size: 128m
    mem_limit: 1g

  # Roles, table, publication, slot, grants: in the order of sql/, and as often as you like.
  schema:
    <<: *task
    image: ${POSTGRES_IMAGE}
    user: postgres
    depends_on:
      postgres: {condition: service_healthy}
    environment:
      PGHOST: postgres
      PGUSER: postgres
      PGDATABASE: shop
      PGPASSWORD: ${POSTGRES_PASSWORD}
      PGOPTIONS: -c client_min_messages=warning
      OUTBOX_CDC_PASSWORD: ${OUTBOX_CDC_PASSWORD}
      OUTBOX_MONITOR_PASSWORD: ${OUTBOX_MONITOR_PASSWORD}
      OUTBOX_UPKEEP_PASSWORD: ${OUTBOX_UPKEEP_PASSWORD}
      SHOP_PASSWORD: ${SHOP_PASSWORD}
    volumes: ["./sql:/sql:ro"]
    entrypoint: [bash, -euc]
    command:
      - |
        until pg_isready -q; do sleep 1; done
        # While the connector is away its slot holds the WAL. Beyond this the slot is lost, and the database goes on; without
        # a limit the disk gets full, and everything stops. The monitor tells long before. A limit that is there stays.
        psql -X -q -v ON_ERROR_STOP=1 <<'LIMIT'
        SELECT $$$$ALTER SYSTEM SET max_slot_wal_keep_size = '4GB'$$$$ FROM pg_settings
            WHERE name = 'max_slot_wal_keep_size' AND source = 'default' \gexec
        SELECT FROM pg_reload_conf();
        LIMIT
        for script in /sql/[0-9]*.sql; do psql -X -q -v ON_ERROR_STOP=1 -f "$$script"; done
        psql -X -q -v ON_ERROR_STOP=1 <<'LOGINS'
        \set cdc `printf %s "$$OUTBOX_CDC_PASSWORD"`
        \set monitor `printf %s "$$OUTBOX_MONITOR_PASSWORD"`
        \set upkeep `printf %s "$$OUTBOX_UPKEEP_PASSWORD"`
        \set shop `printf %s "$$SHOP_PASSWORD"`
        ALTER ROLE outbox_cdc PASSWORD :'cdc';
        ALTER ROLE outbox_monitor PASSWORD :'monitor';
        SELECT format('CREATE ROLE %I LOGIN', name) FROM unnest(ARRAY['shop', 'outbox_upkeep_job']) AS name
            WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = name) \gexec
        ALTER ROLE outbox_upkeep_job PASSWORD :'upkeep';
        GRANT outbox_owner, inbox_owner TO outbox_upkeep_job;
        ALTER ROLE shop PASSWORD :'shop';
        GRANT outbox_writer, inbox_consumer TO shop;
        GRANT CREATE ON DATABASE shop TO shop;
        LOGINS
    mem_limit: 128m

  kafka:
    <<: *service
    image: ${KAFKA_IMAGE}
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      # Clients come back by the advertised name: containers by kafka:9092, this machine by localhost and its port.
      KAFKA_LISTENERS: NETWORK://:9092,HOST://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: NETWORK://kafka:9092,HOST://localhost:${KAFKA_PORT}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: NETWORK:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: NETWORK
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_NUM_PARTITIONS: 3
      # One broker cannot keep three copies.
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      # Fewer files to make at the first start than the default of 50 each.
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 3
      KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 3
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_HEAP_OPTS: -Xms256m -Xmx512m -XX:+ExitOnOutOfMemoryError
    volumes: ["kafka:/var/lib/kafka/data"]
    ports: ["${PUBLISH_ADDRESS}:${KAFKA_PORT}:19092"]
    healthcheck:
      <<: *health
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/9092"]
    mem_limit: 1g

  connect:
    <<: *service
    image: ${CONNECT_IMAGE}
    build: {context: ., dockerfile: smt-outbox-router/Dockerfile, args: {KAFKA_IMAGE: "${CONNECT_BASE_IMAGE}"}}
    depends_on:
      kafka: {condition: service_healthy}
    environment:
      BOOTSTRAP_SERVERS: kafka:9092
      # What ${env:...} in connector-configs/ stands for.
      OUTBOX_DB_HOST: postgres
      OUTBOX_DB_PORT: 5432
      OUTBOX_DB_NAME: shop
      OUTBOX_DB_USER: outbox_cdc
      OUTBOX_DB_PASSWORD: ${OUTBOX_CDC_PASSWORD}
      HEAP_OPTS: -Xms256m -Xmx768m
      # Metrics for Prometheus, on port 9404.
      ENABLE_JMX_EXPORTER: "true"
    # Whoever reaches this port can read and change every connector.
    ports: ["${PUBLISH_ADDRESS}:${CONNECT_PORT}:8083"]
    # What is asked is in the image, here and for the monitor.
    healthcheck: *health
    # It hands the slot back.
    stop_grace_period: 30s
    mem_limit: 1536m

  # Ends when the connector delivers. On a machine that is too busy to answer in time it tries again.
  connector:
    <<: *task
    restart: on-failure:5
    image: ${MONITOR_IMAGE}
    depends_on:
      schema: {condition: service_completed_successfully}
      connect: {condition: service_healthy}
    environment:
      PGPASSWORD: ${OUTBOX_MONITOR_PASSWORD}
    volumes: ["./connector-configs:/connector-configs:ro"]
    command:
      - outboxctl
      - deploy
      - /connector-configs/outbox-connector.json
      - --connect-url=http://connect:8083
      - --jdbc-url=jdbc:postgresql://postgres:5432/shop?user=outbox_monitor
      - --bootstrap-servers=kafka:9092
      # After a restart of everything the parts come up in any order.
      - --wait=300
      # A connector that was changed or paused since then is left alone.
      - --keep-existing
    mem_limit: 512m

  monitor:
    <<: *service
    image: ${MONITOR_IMAGE}
    build: {context: ., dockerfile: monitoring/Dockerfile, args: {JAVA_IMAGE: "${JAVA_IMAGE}"}}
    # Not on the connector: when that does not start, the monitor says why.
    depends_on:
      schema: {condition: service_completed_successfully}
    environment:
      # By this name outboxctl finds it too, in "docker compose exec monitor outboxctl ...".
      PGPASSWORD: ${OUTBOX_MONITOR_PASSWORD}
      OUTBOX_UPKEEP_PASSWORD: ${OUTBOX_UPKEEP_PASSWORD}
    volumes:
      - ./monitoring/slot-monitor.properties:/etc/slot-monitor/monitor.properties:ro
      - monitor:/var/lib/slot-monitor
    ports: ["${PUBLISH_ADDRESS}:${MONITOR_PORT}:8090"]
    healthcheck: *health
    mem_limit: 384m

  prometheus:
    <<: *service
    image: ${PROMETHEUS_IMAGE}
    depends_on:
      # Not before there is a connector to watch. Besides, "up --wait" waits for the end of that one only where another
      # service does, and otherwise fails.
      connector: {condition: service_completed_successfully}
      monitor: {condition: service_healthy}
      alertmanager: {condition: service_healthy}
    volumes:
      - ./monitoring/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    ports: ["${PUBLISH_ADDRESS}:${PROMETHEUS_PORT}:9090"]
    healthcheck:
      <<: *health
      test: [CMD, promtool, check, ready]
    mem_limit: 512m

  alertmanager:
    <<: *service
    image: ${ALERTMANAGER_IMAGE}
    volumes:
      - ./monitoring/alertmanager:/etc/alertmanager:ro
      - alertmanager:/alertmanager
    ports: ["${PUBLISH_ADDRESS}:${ALERTMANAGER_PORT}:9093"]
    healthcheck:
      <<: *health
      test: [CMD, amtool, "--alertmanager.url=http://127.0.0.1:9093", config, show]
    mem_limit: 128m

  grafana:
    <<: *service
    image: ${GRAFANA_IMAGE}
    depends_on:
      prometheus: {condition: service_healthy}
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD}
      # Looking needs no login, since only this machine gets here.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    volumes:
      - ./monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./monitoring/grafana:/etc/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    ports: ["${PUBLISH_ADDRESS}:${GRAFANA_PORT}:3000"]
    healthcheck:
      <<: *health
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/health"]
    mem_limit: 512m

  # With the profile demo: a shop that writes orders with their events, and a consumer for which each counts once.
  demo-writer:
    <<: *service
    image: ${MONITOR_IMAGE}
    profiles: [demo]
    depends_on:
      connector: {condition: service_completed_successfully}
    environment: &shop
      PGPASSWORD: ${SHOP_PASSWORD}
    command: [outboxctl, demo, "--jdbc-url=jdbc:postgresql://postgres:5432/shop?user=shop", --bootstrap-servers=kafka:9092]
    # A writer or consumer that cannot go on ends, and is started again; one that waits says here what for.
    healthcheck: &reaches-both
      <<: *health
      test: [CMD, bash, -c, ": </dev/tcp/postgres/5432 && : </dev/tcp/kafka/9092"]
    mem_limit: 512m

  demo-consumer:
    <<: *service
    image: ${MONITOR_IMAGE}
    profiles: [demo]
    depends_on:
      connector: {condition: service_completed_successfully}
    environment: *shop
    command: [outboxctl, consume, "--jdbc-url=jdbc:postgresql://postgres:5432/shop?user=shop", --bootstrap-servers=kafka:9092]
    healthcheck: *reaches-both
    mem_limit: 512m

  # With the profile recovery: repairs a lost slot whenever that is lossless, and otherwise logs why not.
  slot-recovery:
    <<: *service
    image: ${MONITOR_IMAGE}
    profiles: [recovery]
    # Not on the connector, whose deployment fails while the slot is lost.
    depends_on:
      postgres: {condition: service_healthy}
    environment:
      # In production, use a member of outbox_owner with REPLICATION.
      JDBC_URL: jdbc:postgresql://postgres:5432/shop?user=postgres
      PGPASSWORD: ${POSTGRES_PASSWORD}
      CONNECT_URL: http://connect:8083
      KAFKA_BOOTSTRAP_SERVERS: kafka:9092
    command: [outboxctl, slot, recover, --watch]
    healthcheck: *reaches-both
    mem_limit: 512m

volumes:
  postgres:
  kafka:
  monitor:
  prometheus:
  alertmanager:
  grafana:
