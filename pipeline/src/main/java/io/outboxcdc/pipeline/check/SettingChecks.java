package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.UnsafeSetting;

import java.util.List;
import java.util.function.Predicate;

/** Settings that put events at risk. {@code docs/reference/connector-settings.md} gives the reasons. */
record SettingChecks(Pipeline pipeline, Facts facts, Findings out) {

    private static final String COPY = "Copy the setting from connector-configs/outbox-connector.json.";

    /** An enumerated setting with Debezium's default, a pattern for its unsafe values, and the safe value. */
    private record Rule(boolean error, String key, String byDefault, String unsafe, String safe, String effect) {}

    private static final List<Rule> RULES = List.of(new Rule(
            false,
            "event.converting.failure.handling.mode",
            "warn",
            "(?!fail$).*",
            "fail",
            "a column that cannot be converted is published as NULL"));

    private static final List<Rule> BINLOG_RULES = List.of(
            new Rule(
                    true,
                    "inconsistent.schema.handling.mode",
                    "fail",
                    "(?!fail$).*",
                    "fail",
                    "rows of a table that is missing from the schema history are skipped"),
            new Rule(
                    true,
                    "event.deserialization.failure.handling.mode",
                    "fail",
                    "(?!fail$).*",
                    "fail",
                    "a binlog event that cannot be read is skipped"),
            new Rule(
                    true,
                    "snapshot.mode",
                    "initial",
                    "when_needed|always|initial_only",
                    "initial",
                    "the connector can skip the binlog, and with it the events whose rows are deleted"),
            new Rule(
                    false,
                    "snapshot.mode",
                    "initial",
                    "no_data|schema_only",
                    "initial",
                    "without a stored offset, existing rows are never published"),
            new Rule(
                    false,
                    "heartbeat.interval.ms",
                    "0",
                    "0",
                    "10000",
                    "the offset of an idle outbox expires with its binlog file"));

    private static final List<Rule> POSTGRES_RULES = List.of(
            new Rule(false, "lsn.flush.mode", "", "manual", "connector", "the slot never advances and retains all WAL"),
            new Rule(
                    false,
                    "publication.autocreate.mode",
                    "all_tables",
                    "(?!disabled$).*",
                    "disabled",
                    "a dropped publication is recreated, which hides the gap"));

    void run() {
        ConnectorSettings settings = pipeline.settings();
        for (UnsafeSetting unsafe : UnsafeSetting.in(settings.raw())) {
            // A critical finding means that rows are being skipped now.
            Problem.Level level =
                    unsafe == UnsafeSetting.SKIPPED_INSERTS ? Problem.Level.CRITICAL : Problem.Level.ERROR;
            out.add(level, unsafe.key, unsafe.problem(settings.raw()), unsafe.fix());
        }
        apply(RULES, settings);
        if (pipeline.readsBinlog()) {
            apply(BINLOG_RULES, settings);
        } else {
            postgres(settings);
        }
        if (pipeline.routers().isEmpty()) {
            String problem = "the transforms include no known outbox router: rows go to one topic as change events";
            out.errorIf(
                    settings.list("transforms").isEmpty(),
                    "transforms",
                    problem,
                    pipeline.readsBinlog() ? BinlogChecks.COPY : COPY);
        }
        pipeline.routers().forEach(this::router);
        ordering(settings);
    }

    private void apply(List<Rule> rules, ConnectorSettings settings) {
        for (Rule rule : rules) {
            String value = settings.keyword(rule.key, rule.byDefault);
            if (value.matches(rule.unsafe) && !settings.isReference(rule.key)) {
                String problem = rule.key + "=" + value + ": " + rule.effect;
                out.errorIf(rule.error || isUnchosen(rule.key), rule.key, problem, "Set it to " + rule.safe + ".");
            }
        }
    }

    /** Whether Debezium's class would start to apply its unsafe default. A connector that already does so can still be updated. */
    private boolean isUnchosen(String key) {
        Predicate<Pipeline> omits = each -> each.settings().text(key).isEmpty();
        return !pipeline.usesOutboxConnector() && omits.test(pipeline) && !facts.isDeployedWith(omits);
    }

    private void postgres(ConnectorSettings settings) {
        apply(POSTGRES_RULES, settings);
        if (settings.plugin("connector.class").startsWith("Postgres")) {
            out.warn(
                    "connector.class",
                    "PostgresConnector can duplicate or, rarely, skip events when it restarts amid overlapping transactions,"
                            + " and reorder them after a failed write",
                    "On Debezium 3.2 or later, use io.outboxcdc.router.OutboxConnector, which takes the same settings and offsets.");
        }
        if (pipeline.takesSnapshot()) {
            boolean drops = pipeline.routers().stream().anyMatch(Router::dropsSnapshot);
            // OutboxConnector streams from the slot after a snapshot, and Debezium from the snapshot's position.
            boolean loses = drops && !pipeline.usesOutboxConnector();
            String effect = drops
                    ? " and snapshot.events=drop: "
                            + (loses
                                    ? "rows that the slot held before are lost"
                                    : "the snapshot reads every row and publishes none")
                    : ": without a stored offset, existing rows are published again, unordered";
            String problem = "snapshot.mode=" + settings.keyword("snapshot.mode", "initial") + effect;
            out.errorIf(
                    loses || isUnchosen("snapshot.mode"),
                    "snapshot.mode",
                    problem,
                    "Set it to no_data, so that the connector starts at the slot.");
        }
        String messages = "message.prefix.include.list";
        if (settings.text(messages)
                .or(() -> settings.text("message.prefix.exclude.list"))
                .isEmpty()) {
            out.warn(
                    messages,
                    "no " + messages + ": any role can send messages to Kafka or stop the task",
                    "List the prefixes of your messages, or set it to (?!), which matches none.");
        }
    }

    private void router(Router router) {
        if (router.requiresHolds() && !pipeline.usesOutboxConnector()) {
            out.error(
                    "HOLD_UNSUPPORTED",
                    router.setting("on.invalid.event") + "=hold: this connector class cannot hold an aggregate",
                    pipeline.readsBinlog()
                            ? "Use dead-letter or fail; hold needs PostgreSQL."
                            : "Set connector.class to io.outboxcdc.router.OutboxConnector.");
        }
        if (router.options().text("predicate").isPresent()) {
            out.warn(
                    "predicate",
                    "rows that " + router.setting("predicate") + " rejects are published as change events",
                    "Select the tables with OutboxRouter's table.include.list instead.");
        }
        if (router.places("partition")
                && router.options().text("topic.partitions").isEmpty()) {
            out.warn(
                    "topic.partitions",
                    "a column selects the partition: a row that names a nonexistent one blocks all later events",
                    "Set OutboxRouter's topic.partitions to the partition count of the event topics.");
        }
    }

    /** A broker can reject one request and accept the next. Idempotence does not cover a partition's first write. */
    private void ordering(ConnectorSettings settings) {
        String key = "producer.override.max.in.flight.requests.per.connection";
        if (settings.number(key).orElse(1L) > 1) {
            out.error(key, key + " is above 1: a retry can reorder events, even with idempotence", "Set it to 1.");
        }
    }
}
