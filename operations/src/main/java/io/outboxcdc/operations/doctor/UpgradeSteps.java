package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.CheckSession;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.deploy.Snapshot;
import io.outboxcdc.operations.schema.SchemaCheck;
import io.outboxcdc.operations.schema.SchemaVersion;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.router.internal.link.LaterTransforms;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds what an upgrade would change in a pipeline that still runs an earlier plugin. The other checks assume the current
 * defaults, so they report the settings that the current task refuses, but not the ones whose effect changes.
 */
public final class UpgradeSteps {

    private static final SchemaVersion CURRENT_DEFAULTS_SINCE = new SchemaVersion(0, 12);
    private static final String MESSAGES = "message.prefix.include.list";
    private static final String CONVERSION = "event.converting.failure.handling.mode";

    /** Half of the default limit. */
    private static final int MANY_TOPICS = 50;

    /** The names that 15_event_rules.sql refuses. */
    private static final String RESERVED_HEADERS = """
            SELECT format('header %%s, last at %%s', name, date_trunc('second', max(created_at)))
            FROM %s, jsonb_object_keys(CASE jsonb_typeof(headers) WHEN 'object' THEN headers END) AS name
            WHERE name COLLATE "C" ~* '^(id$|eventtype$|outbox[.]|__debezium[.])'
            GROUP BY name ORDER BY max(created_at) DESC LIMIT 1""";

    private final ConnectorSettings given;
    private final Pipeline upgraded;

    public UpgradeSteps(Map<String, String> settings) {
        this.given = new ConnectorSettings(settings);
        this.upgraded = Pipeline.of(settings);
    }

    /** Finds nothing once the worker has a plugin with the current defaults. */
    static List<Problem> ofDeployed(ConnectClient connect, Snapshot snapshot) {
        DeploymentRequest deployed = snapshot.request();
        Optional<SchemaVersion> plugin =
                SchemaCheck.pluginVersion(connect.get("/connector-plugins?connectorsOnly=false"), deployed.settings());
        if (plugin.isEmpty() || plugin.get().compareTo(CURRENT_DEFAULTS_SINCE) >= 0) {
            return List.of();
        }
        UpgradeSteps steps = new UpgradeSteps(deployed.settings());
        List<Problem> findings =
                new ArrayList<>(steps.ofSettings(snapshot.kafka().value().map(KafkaCluster::topicNames)));
        if (snapshot.database().value().isPresent()) {
            findings.addAll(steps.ofRows(snapshot.session()));
        }
        return List.copyOf(findings);
    }

    /** Finds the settings whose effect changes. {@code topics} are the cluster's, or empty if they are unknown. */
    public List<Problem> ofSettings(Optional<Set<String>> topics) {
        List<Problem> findings = new ArrayList<>();
        if (getsDefault(MESSAGES) && mayPublishMessages(topics)) {
            findings.add(Problem.warning(
                    MESSAGES,
                    "connector",
                    "after the upgrade, logical messages are dropped unless their prefix is listed",
                    "Before you replace the plugin, list the prefixes that you consume in " + MESSAGES
                            + ", including any message.prefix of the router, or set it to (?!), which matches none."));
        }
        if (getsDefault(CONVERSION)) {
            findings.add(Problem.warning(
                    CONVERSION,
                    "connector",
                    "after the upgrade, a value that cannot be converted fails the task",
                    "Set " + CONVERSION + " to fail, or to warn to keep publishing it as NULL."));
        }
        long eventTopics =
                topics.orElse(Set.of()).stream().filter(upgraded::isEventTopic).count();
        for (Router router : upgraded.routers()) {
            if (router.deadLetterTopic().isPresent() && new LaterTransforms(given.raw()).mayMask()) {
                findings.add(Problem.warning(
                        "dead.letter.unmasked",
                        "router",
                        "after the upgrade, dead letters omit the values that a later transform may mask."
                                + " An invalid row then fails the task unless PostgreSQL keeps it",
                        "If the dead-letter topic may have whole rows, set " + router.setting("dead.letter.unmasked")
                                + "=true after you have replaced the plugin."));
            }
            String limit = router.setting("route.topic.max.count");
            if (upgraded.usesOutboxConnector()
                    && !router.stock()
                    && given.text(limit).isEmpty()
                    && eventTopics > MANY_TOPICS) {
                findings.add(Problem.warning(
                        "route.topic.max.count",
                        "router",
                        "there are " + eventTopics
                                + " event topics. After the upgrade, an event for a new topic can become a dead letter once there are 100",
                        "Set " + limit + " to the number that you expect."));
            }
        }
        return findings;
    }

    /** Reads the shipped tables for headers that the current schema refuses, which would fail their writers' transactions. */
    public List<Problem> ofRows(CheckSession session) {
        return session.check(
                this::reservedHeaders,
                e -> Problem.info(
                        "NOT_CHECKED",
                        "schema",
                        "cannot tell whether writers set reserved headers: " + SqlErrors.firstLine(e),
                        "Before you apply the schema, check that the router's metric header-collision-total is 0."));
    }

    private List<Problem> reservedHeaders(Connection connection) throws SQLException {
        SqlTransactions.begin(connection);
        Sql.execute(connection, "SET LOCAL statement_timeout = '30s'");
        List<Problem> findings = new ArrayList<>();
        for (CatalogTable table : new CatalogReader(connection).outboxTables(upgraded)) {
            if (!table.hasRegistry()) {
                continue;
            }
            for (String header :
                    Sql.texts(connection, RESERVED_HEADERS.formatted(table.id().sql()))) {
                findings.add(Problem.warning(
                        "HEADER_RESERVED",
                        "table " + table.id().unquoted(),
                        "a writer has set the reserved " + header + ". After the upgrade, that fails its transaction",
                        "Before you apply the schema, remove id, eventType, outbox.* and __debezium.* from the writers' headers."
                                + " Existing rows can stay."));
            }
        }
        return findings;
    }

    private boolean getsDefault(String setting) {
        return given.text(setting).isEmpty()
                && upgraded.settings().text(setting).isPresent();
    }

    /** The connector creates that topic for its first message, unless a transform sends it elsewhere. */
    private boolean mayPublishMessages(Optional<Set<String>> topics) {
        return topics.isEmpty()
                || upgraded.chain().renames()
                || upgraded.topicPrefix()
                        .map(prefix -> topics.get().contains(prefix + ".message"))
                        .orElse(true);
    }
}
