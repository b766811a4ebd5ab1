# A Kafka Connect worker with Debezium's PostgreSQL connector and the outbox router. Build it from the project's root:
#   mvn -Dquick -DskipTests package -pl smt-outbox-router
#   docker build -f smt-outbox-router/Dockerfile -t outbox-connect .
ARG KAFKA_IMAGE=apache/kafka:4.3.1

FROM ${KAFKA_IMAGE} AS layers
USER root
ADD smt-outbox-router/target/smt-outbox-router-*-plugin.tar.gz /connector/opt/kafka/plugins/
COPY smt-outbox-router/target/jmx-exporter/ monitoring/jmx-exporter/ /exporter/opt/outbox/jmx-exporter/
COPY connector-configs/connect-worker.properties smt-outbox-router/src/main/docker/ /scripts/opt/outbox/
# Each folder becomes a layer. Fixed timestamps make the layers reproducible.
RUN set -eu; \
    cd /connector/opt/kafka/plugins/debezium-connector-postgres; \
    set -- smt-outbox-router-*.jar; \
    [ $# = 1 ] || { echo "target/ has archives of several versions ($*): run 'mvn clean' first"; exit 1; }; \
    ls debezium-connector-postgres-*.jar; \
    find . -name '*.md' -delete; \
    mkdir -p /connector/opt/kafka/secrets /router/opt/kafka/plugins/debezium-connector-postgres; \
    mv "$1" /router/opt/kafka/plugins/debezium-connector-postgres; \
    chown appuser:appuser /connector/opt/kafka /router/opt/kafka; \
    find /connector /exporter /scripts /router -exec touch -t 202601010000 {} +

FROM ${KAFKA_IMAGE}
LABEL org.opencontainers.image.title="Kafka Connect with the outbox router" \
      org.opencontainers.image.licenses="Apache-2.0"

COPY --from=layers /connector/ /
COPY --from=layers /exporter/ /
COPY --from=layers /scripts/ /
# This layer comes last, because it changes most often.
COPY --from=layers /router/ /

# LC_ALL lets Java read non-ASCII passwords from the environment. Kafka's scripts need a writable LOG_DIR.
ENV WORKER_PROPERTIES=/tmp/connect-worker.properties LC_ALL=C.UTF-8 LOG_DIR=/tmp
# An OpenTelemetry agent would replace each event's traceparent with the worker's own.
ENV OTEL_INSTRUMENTATION_KAFKA_PRODUCER_PROPAGATION_ENABLED=false
USER appuser
EXPOSE 8083 9404
HEALTHCHECK --interval=5s --timeout=5s --start-period=2m CMD ["/opt/outbox/health.sh"]
ENTRYPOINT ["/opt/outbox/entrypoint.sh"]
CMD ["start"]
