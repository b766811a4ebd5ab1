# Strimzi's Kafka image with the outbox plugin: docs/how-to/tls-and-kubernetes.md#run-on-kubernetes
# The build context is the folder of the plugin archive. "outboxctl init --kubernetes" prints the command.
# STRIMZI_IMAGE must be a Kafka image of your operator's release.
ARG STRIMZI_IMAGE
FROM ${STRIMZI_IMAGE}
ARG ARCHIVE
ARG SHA512SUM

USER root
COPY ${ARCHIVE} /tmp/outbox-plugin.tar.gz
# The image's tag names this checksum, so another archive must not be installed under it.
RUN echo "${SHA512SUM}  /tmp/outbox-plugin.tar.gz" | sha512sum -c - && rm /tmp/outbox-plugin.tar.gz
# ADD unpacks Debezium's connector and the router into the one folder that they must share.
ADD ${ARCHIVE} /opt/kafka/plugins/
# Numeric, so that the kubelet can check runAsNonRoot.
USER 1001
