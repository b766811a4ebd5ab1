package io.outboxcdc.monitor.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What can be told of an outbox connector by its settings alone. Names and defaults are those of Debezium's PostgreSQL
 * connector; the reasons stand in {@code docs/reference/connector-settings.md}.
 */
public final class SettingRules {

    private static final String FAIL = "fail";
    private static final Set<String> WITHOUT_SNAPSHOT = Set.of("no_data", "never");
    private static final Pattern NAMES_PARTITION =
            Pattern.compile(":\\s*partition\\s*(:|,|$)", Pattern.CASE_INSENSITIVE);
    private static final String SHIPPED = "Take it over from connector-configs/outbox-connector.json.";

    private final Map<String, String> config;
    private final List<SettingFinding> findings = new ArrayList<>();

    private SettingRules(Map<String, String> config) {
        this.config = config;
    }

    /** All findings at once, the harmful ones first. */
    public static List<SettingFinding> findings(Map<String, String> config) {
        SettingRules rules = new SettingRules(config);
        rules.connector();
        rules.errors();
        rules.positions();
        rules.snapshot();
        rules.router();
        rules.messages();
        rules.heartbeat();
        rules.partitions();
        CaptureRules.finding(config).ifPresent(rules.findings::add);
        rules.findings.addAll(SecretRules.findings(config));
        rules.findings.addAll(ConverterRules.findings(config));
        return rules.findings.stream()
                .sorted((one, other) -> Boolean.compare(other.harmful(), one.harmful()))
                .toList();
    }

    /** The value of a router's option: {@code transforms.<alias>.<option>}. */
    public static Optional<String> ofTransform(Map<String, String> config, String option) {
        Pattern key = Pattern.compile("transforms\\.[^.]+\\." + Pattern.quote(option));
        return config.entrySet().stream()
                .filter(setting -> key.matcher(setting.getKey()).matches())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private void connector() {
        String setting = "connector.class";
        if (config.getOrDefault(setting, "").endsWith("PostgresConnector")) {
            advise(
                    setting,
                    setting + "=" + config.get(setting),
                    "after a restart among overlapping transactions it can repeat events, and in rare cases pass some over",
                    "Set it to io.outboxcdc.router.OutboxConnector, which takes the same settings and offsets.");
        }
    }

    private void errors() {
        harmfulWhen("errors.tolerance", "all", "rows that fail are dropped and confirmed", "Set it to none.");
        String processing = "event.processing.failure.handling.mode";
        String mode = config.getOrDefault(processing, FAIL);
        if (!mode.equals(FAIL)) {
            harmful(processing, "a change that cannot be decoded is skipped", "Set it to fail.");
        }
        String converting = "event.converting.failure.handling.mode";
        if (!config.getOrDefault(converting, "warn").equals(FAIL)) {
            advise(
                    converting,
                    converting + "=" + config.getOrDefault(converting, "warn"),
                    "where a column cannot be converted the event goes out with NULL",
                    "Set it to fail.");
        }
    }

    private void positions() {
        harmfulWhen("slot.drop.on.stop", "true", "what is written while it is stopped is lost", "Set it to false.");
        harmfulWhen(
                "lsn.flush.mode",
                "connector_and_driver",
                "the slot can pass what Kafka has, and there is no way back",
                "Set it to connector.");
        if ("manual".equals(config.get("lsn.flush.mode"))) {
            advise(
                    "lsn.flush.mode",
                    "lsn.flush.mode=manual",
                    "the server keeps all WAL until somebody else moves the slot",
                    "Set it to connector.");
        }
        String strategy = "offset.mismatch.strategy";
        if (!config.getOrDefault(strategy, "no_validation").equals("no_validation")) {
            harmful(strategy, "where offset and slot do not fit, events are skipped in silence", "Remove it.");
        }
        String autocreate = "publication.autocreate.mode";
        String mode = config.getOrDefault(autocreate, "all_tables");
        if (!mode.equals("disabled")) {
            advise(
                    autocreate,
                    autocreate + "=" + mode,
                    "a publication that is lost is made anew, and the hole is hidden",
                    "Set it to disabled.");
        }
    }

    private void snapshot() {
        String mode = config.getOrDefault("snapshot.mode", "initial");
        if (WITHOUT_SNAPSHOT.contains(mode)) {
            return;
        }
        String found = "snapshot.mode=" + mode;
        String remedy = "Set it to no_data: the connector then starts at the slot.";
        if (ofTransform(config, "snapshot.events").equals(Optional.of("drop"))) {
            findings.add(new SettingFinding(
                    "snapshot.mode",
                    found + " and snapshot.events=drop",
                    "the connector goes on behind the snapshot, and rows that the slot held before are lost",
                    remedy,
                    true));
        } else {
            advise("snapshot.mode", found, "it publishes rows again that were published before", remedy);
        }
    }

    /** Without a router each row is a change among others, in one topic for all of them. */
    private void router() {
        String transforms = "transforms";
        if (config.getOrDefault(transforms, "").isBlank()) {
            findings.add(new SettingFinding(
                    transforms,
                    "no " + transforms,
                    "no router makes events of the outbox's rows, and they go to one topic as changes",
                    SHIPPED,
                    true));
        }
        ofTransform(config, "predicate")
                .ifPresent(predicate -> advise(
                        "predicate",
                        "a transform with predicate=" + predicate,
                        "rows that the predicate keeps from the router go to one topic as changes",
                        "Remove it: the router's " + transforms + ".<alias>.table.include.list says what it reads."));
    }

    private void messages() {
        String list = "message.prefix.include.list";
        if (!config.containsKey(list) && !config.containsKey("message.prefix.exclude.list")) {
            advise(
                    list,
                    "no " + list,
                    "every role of the database can send messages to a topic, or stop the connector with a large one",
                    SHIPPED);
        }
    }

    /** Only Kafka knows the partitions, and its producer waits for one that is not there. */
    private void partitions() {
        String partitions = "topic.partitions";
        String placements =
                ofTransform(config, "table.fields.additional.placement").orElse("");
        if (NAMES_PARTITION.matcher(placements).find()
                && ofTransform(config, partitions).isEmpty()) {
            advise(
                    partitions,
                    "a column names the partition, and the router has no " + partitions,
                    "a row that names a partition which its topic does not have holds up all events behind it",
                    "Set the option of OutboxRouter to the number of partitions that every event topic has.");
        }
    }

    private void heartbeat() {
        if (!config.containsKey("heartbeat.action.query")) {
            advise(
                    "heartbeat.action.query",
                    "no heartbeat.action.query",
                    "a quiet outbox holds all WAL of busy tables",
                    SHIPPED);
        }
        String initial = "database.initial.statements";
        if (!config.getOrDefault(initial, "").contains("pg_logical_emit_message")) {
            advise(
                    initial,
                    "no message in " + initial,
                    "after a restart a quiet outbox holds all WAL of busy tables until the next event",
                    SHIPPED);
        }
    }

    private void harmfulWhen(String setting, String value, String why, String remedy) {
        if (value.equals(config.get(setting))) {
            harmful(setting, why, remedy);
        }
    }

    private void harmful(String setting, String why, String remedy) {
        findings.add(new SettingFinding(setting, setting + "=" + config.get(setting), why, remedy, true));
    }

    private void advise(String setting, String found, String why, String remedy) {
        findings.add(new SettingFinding(setting, found, why, remedy, false));
    }
}
