# Adds the stack's configuration to the official images of docker-compose.yml.
# A container's user cannot read a bind mount of a checkout that has a strict umask or no SELinux label.
ARG POSTGRES_IMAGE
ARG PROMETHEUS_IMAGE
ARG ALERTMANAGER_IMAGE
ARG GRAFANA_IMAGE

FROM ${POSTGRES_IMAGE} AS files
USER root
COPY sql/ /files/sql/
COPY dist/compose/install-schema.sh dist/compose/*.sql /files/compose/
COPY monitoring/prometheus/ /files/prometheus/
COPY monitoring/alertmanager/ /files/alertmanager/
COPY monitoring/grafana/ dist/compose/start-grafana.sh /files/grafana/
RUN chmod -R a+rX /files

FROM ${POSTGRES_IMAGE} AS schema
COPY --from=files /files/sql/ /sql/
COPY --from=files /files/compose/ /compose/

FROM ${PROMETHEUS_IMAGE} AS prometheus
COPY --from=files /files/prometheus/ /etc/prometheus/

FROM ${ALERTMANAGER_IMAGE} AS alertmanager
COPY --from=files /files/alertmanager/ /etc/alertmanager/

FROM ${GRAFANA_IMAGE} AS grafana
COPY --from=files /files/grafana/provisioning/ /etc/grafana/provisioning/
COPY --from=files /files/grafana/*.json /etc/grafana/dashboards/
COPY --from=files /files/grafana/start-grafana.sh /
ENTRYPOINT ["/start-grafana.sh", "/run.sh"]
