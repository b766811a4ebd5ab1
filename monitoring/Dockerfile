# The slot monitor, with outboxctl beside it. Build it from the project's root:
#   mvn -Dquick -DskipTests package
#   docker build -f monitoring/Dockerfile -t outbox-monitor .
# With --build-arg MAVEN_IMAGE=maven:3.10-eclipse-temurin-25-noble, Docker runs Maven itself.
# The base image needs glibc, for the native library that reads zstd-compressed topics.
ARG JAVA_IMAGE=eclipse-temurin:25-jre-noble
ARG MAVEN_IMAGE=

# These two stages are the same in smt-outbox-router/Dockerfile and monitoring/Dockerfile, so Docker runs Maven once for both.
# Without MAVEN_IMAGE they compile nothing, and need no further image.
FROM ${MAVEN_IMAGE:-$JAVA_IMAGE} AS checkout
ARG MAVEN_IMAGE
USER root
COPY . /outbox/
RUN mkdir /skeleton /sources && { [ -z "$MAVEN_IMAGE" ] || bash /outbox/dist/compose/build-from-source.sh split; }

FROM ${MAVEN_IMAGE:-$JAVA_IMAGE} AS checkout-built
ARG MAVEN_IMAGE
USER root
COPY dist/compose/build-from-source.sh /
COPY --from=checkout /skeleton/ /build/
RUN [ -z "$MAVEN_IMAGE" ] || bash /build-from-source.sh download
COPY --from=checkout /sources/ /build/
RUN [ -z "$MAVEN_IMAGE" ] || bash /build-from-source.sh compile

FROM checkout${MAVEN_IMAGE:+-built} AS artifacts
RUN [ -e /outbox/cli/target/outboxctl.jar ] || { echo "Run 'mvn -Dquick -DskipTests package' first, or set MAVEN_IMAGE."; exit 1; }

FROM ${JAVA_IMAGE} AS layers
COPY --from=artifacts /outbox/cli/target/lib/ /all/
COPY --from=artifacts /outbox/cli/target/outboxctl.jar /layers/own/opt/outbox/app/
COPY --from=artifacts /outbox/monitoring/target/lib/ /monitor/
COPY connector-configs/*.json /layers/own/opt/outbox/connector-configs/
COPY sql/ /layers/own/opt/outbox/sql/
COPY monitoring/src/main/docker/ /layers/own/opt/outbox/bin/
COPY monitoring/slot-monitor.properties /layers/compose/etc/slot-monitor/monitor.properties
COPY dist/compose/with-logins.sh /layers/compose/opt/outbox/bin/
# The monitor's class path is a folder of its own jars only, linked where outboxctl has the same ones.
# All files become readable, whatever the umask, and get one timestamp, so that two builds of a commit give the same layers.
RUN set -eu; \
    cd /all; \
    mkdir -p /layers/libraries/opt/outbox/lib /layers/own/opt/outbox/monitor /layers/state/var/lib/slot-monitor; \
    mv local-stack-*.jar outbox-*.jar slot-monitor-*.jar smt-outbox-router-*.jar /layers/own/opt/outbox/app; \
    mv ./* /layers/libraries/opt/outbox/lib; \
    cd /layers/own/opt/outbox/monitor; \
    ln -s ../app/slot-monitor-*.jar .; \
    for jar in $(ls /monitor); do \
      if [ -e "../app/$jar" ]; then ln -s "../app/$jar" .; \
      elif [ -e "/layers/libraries/opt/outbox/lib/$jar" ]; then ln -s "../lib/$jar" .; \
      else cp "/monitor/$jar" .; fi; \
    done; \
    chmod -R a+rX /layers; \
    chown 10001:10001 /layers/state/var/lib/slot-monitor; \
    find /layers -exec touch -h -d 2026-11-30T00:00:00Z {} +

FROM ${JAVA_IMAGE} AS monitor
LABEL org.opencontainers.image.title="Slot monitor and outboxctl" \
      org.opencontainers.image.licenses="Apache-2.0"

COPY --from=layers /layers/libraries/ /
# The project's own files follow the libraries, since they change more often.
COPY --from=layers /layers/own/ /
COPY --from=layers /layers/state/ /

ENV PATH=/opt/outbox/bin:$PATH MONITOR_PROPERTIES=/etc/slot-monitor/monitor.properties LC_ALL=C.UTF-8
USER 10001:10001
WORKDIR /var/lib/slot-monitor
VOLUME ["/var/lib/slot-monitor"]
EXPOSE 8090
HEALTHCHECK --interval=5s --timeout=5s --start-period=1m CMD ["health.sh"]
CMD ["slot-monitor"]

# Adds the configuration of docker-compose.yml.
FROM monitor AS compose
COPY --from=layers /layers/compose/ /

# The default target.
FROM monitor
