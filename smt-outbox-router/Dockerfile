# A Kafka Connect worker with Debezium's PostgreSQL connector and the outbox router. Build it from the project's root:
#   mvn -Dquick -DskipTests package -pl smt-outbox-router
#   docker build -f smt-outbox-router/Dockerfile -t outbox-connect .
# With --build-arg MAVEN_IMAGE=maven:3.10-eclipse-temurin-25-noble, Docker runs Maven itself.
ARG KAFKA_IMAGE=apache/kafka:4.4.0
ARG MAVEN_IMAGE=

# These two stages are the same in smt-outbox-router/Dockerfile and monitoring/Dockerfile, so Docker runs Maven once for both.
# Without MAVEN_IMAGE they compile nothing, and need no further image.
FROM ${MAVEN_IMAGE:-$KAFKA_IMAGE} AS checkout
ARG MAVEN_IMAGE
USER root
COPY . /outbox/
RUN mkdir /skeleton /sources && { [ -z "$MAVEN_IMAGE" ] || bash /outbox/dist/compose/build-from-source.sh split; }

FROM ${MAVEN_IMAGE:-$KAFKA_IMAGE} AS checkout-built
ARG MAVEN_IMAGE
USER root
COPY dist/compose/build-from-source.sh /
COPY --from=checkout /skeleton/ /build/
RUN [ -z "$MAVEN_IMAGE" ] || bash /build-from-source.sh download
COPY --from=checkout /sources/ /build/
RUN [ -z "$MAVEN_IMAGE" ] || bash /build-from-source.sh compile

FROM checkout${MAVEN_IMAGE:+-built} AS artifacts
RUN [ -e /outbox/smt-outbox-router/target/jmx-exporter ] || { echo "Run 'mvn -Dquick -DskipTests package' first, or set MAVEN_IMAGE."; exit 1; }

FROM ${KAFKA_IMAGE} AS layers
USER root
COPY --from=artifacts /outbox/smt-outbox-router/target/smt-outbox-router-*-plugin.tar.gz /archives/
COPY --from=artifacts /outbox/smt-outbox-router/target/jmx-exporter/ /exporter/opt/outbox/jmx-exporter/
COPY monitoring/jmx-exporter/ /exporter/opt/outbox/jmx-exporter/
COPY connector-configs/connect-worker.properties smt-outbox-router/src/main/docker/ /scripts/opt/outbox/
# Each folder becomes a layer. Its files become readable, whatever the umask, and fixed timestamps make it reproducible.
RUN set -eu; \
    mkdir -p /connector/opt/kafka/plugins; \
    for archive in /archives/*; do tar -xzof "$archive" -C /connector/opt/kafka/plugins; done; \
    cd /connector/opt/kafka/plugins/debezium-connector-postgres; \
    set -- smt-outbox-router-*.jar; \
    [ $# = 1 ] || { echo "target/ has archives of several versions ($*): run 'mvn clean' first"; exit 1; }; \
    ls debezium-connector-postgres-*.jar; \
    find . -name '*.md' -delete; \
    mkdir -p /connector/opt/kafka/secrets /router/opt/kafka/plugins/debezium-connector-postgres; \
    mv "$1" /router/opt/kafka/plugins/debezium-connector-postgres; \
    chmod -R a+rX /connector /exporter /scripts /router; \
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
