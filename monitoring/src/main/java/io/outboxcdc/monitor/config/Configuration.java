package io.outboxcdc.monitor.config;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.TableName;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the monitor is to do.
 *
 * @param recoveries the login with REPLICATION, for each database whose slots are recovered
 * @param audits the delay between audit rounds, for each database that is audited
 * @param secrets values that must never be shown
 */
public record Configuration(
        Duration sampleInterval,
        String httpAddress,
        int httpPort,
        Optional<String> httpToken,
        Path stateFile,
        List<DatabaseTarget> databases,
        List<ConnectTarget> clusters,
        Thresholds thresholds,
        Alerts alerts,
        Actions actions,
        List<UpkeepTarget> upkeeps,
        Map<String, DatabaseAddress> recoveries,
        Map<String, Duration> audits,
        Set<String> secrets) {

    /**
     * How alerts are raised.
     *
     * @param holds how long a rule's condition has to hold, where that differs from the rule, by the rule's name
     * @param disabled names of rules that are not raised here
     * @param incidents whether the webhook and Alertmanager receive incidents instead of each alert
     */
    public record Alerts(
            Duration resolveAfter,
            Optional<URI> webhook,
            Optional<URI> alertmanager,
            Optional<String> runbook,
            Map<String, Duration> holds,
            Set<String> disabled,
            boolean incidents) {}

    /** Which connectors the monitor stops when their slot is missing or lost. */
    public enum Stop {
        NONE,
        THOSE_THAT_COULD_SKIP,
        ALL
    }

    /** What the monitor may do by itself. */
    public record Actions(
            boolean restart,
            boolean heartbeat,
            long heartbeatBytes,
            Stop stop,
            boolean keep,
            boolean terminate,
            boolean drop) {}

    /**
     * A database for which the monitor runs maintenance.
     *
     * @param database its label in the configuration
     * @param password never shown
     * @param interval the delay between runs
     * @param inboxConsumers the consumers whose claims are deleted after {@code inboxWindow}; usually none
     * @param outboxes empty for those that were installed with the user
     */
    public record UpkeepTarget(
            String database,
            String jdbcUrl,
            String user,
            String password,
            Duration interval,
            List<String> inboxConsumers,
            Duration inboxWindow,
            List<TableName> outboxes,
            TableName inbox) {

        @Override
        public String toString() {
            return "maintenance of database " + database + " as " + user;
        }
    }

    public Optional<DatabaseTarget> database(String name) {
        return databases.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** A copy with these databases, and only this cluster. */
    public Configuration watching(List<DatabaseTarget> watched, ConnectTarget cluster) {
        return with(httpPort, watched, List.of(cluster));
    }

    public Configuration onPort(int port) {
        return with(port, databases, clusters);
    }

    private Configuration with(int port, List<DatabaseTarget> databases, List<ConnectTarget> clusters) {
        return new Configuration(
                sampleInterval,
                httpAddress,
                port,
                httpToken,
                stateFile,
                databases,
                clusters,
                thresholds,
                alerts,
                actions,
                upkeeps,
                recoveries,
                audits,
                secrets);
    }

    /** The cluster of a slot's connector, if its Kafka properties are configured. */
    public Optional<ConnectTarget> clusterWithKafka(ExpectedSlot slot) {
        return ConnectTarget.of(slot, clusters)
                .filter(cluster -> !cluster.kafka().isEmpty());
    }

    @Override
    public String toString() {
        return databases + " " + clusters;
    }
}
