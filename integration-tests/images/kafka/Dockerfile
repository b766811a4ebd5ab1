FROM outbox-standin/debian:local

# Java 21 shows that the plugin runs on a worker with an older JVM than the programs need.
# The official image is Alpine, whose commands are BusyBox's. Its C library, musl, is not imitated.
# Debian's build of BusyBox omits "find -delete", which Alpine's has.
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends busybox openjdk-21-jre-headless \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
    && busybox --install -s /usr/local/bin \
    && rm /usr/local/bin/find

RUN useradd --uid 1000 --create-home --shell /bin/bash appuser \
    && mkdir -p /opt/kafka /var/lib/kafka/data /etc/kafka/secrets /etc/kafka/docker /mnt/shared/config \
    && chown -R appuser:appuser /opt/kafka /mnt/shared/config \
    && chown -R appuser:root /var/lib/kafka /etc/kafka

COPY --chown=appuser:appuser libs /opt/kafka/libs
COPY --chown=appuser:appuser config /opt/kafka/config
COPY --chown=appuser:appuser config /etc/kafka/docker
COPY --chown=appuser:appuser docker /etc/kafka/docker
COPY --chown=appuser:appuser bin /opt/kafka/bin
# The commands of the distribution, each of which is the same script by another name.
RUN cd /opt/kafka/bin && sed -n 's/^  \([a-z-]*\.sh\)) .*/\1/p' kafka-run-class.sh | xargs -n 1 ln -s kafka-run-class.sh

EXPOSE 9092
USER appuser
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
CMD ["/etc/kafka/docker/run"]
