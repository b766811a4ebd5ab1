package io.outboxcdc.monitor.config;

import io.outboxcdc.admin.check.SecretRules;
import io.outboxcdc.admin.connect.ConnectorFile;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.read.DatabaseTarget;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.internal.state.Thresholds;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.monitor.config.Configuration.Actions;
import io.outboxcdc.monitor.config.Configuration.Alerts;
import io.outboxcdc.monitor.config.Configuration.UpkeepTarget;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.service.TextFile;
import io.outboxcdc.service.Values;
import io.outboxcdc.sql.TableName;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the monitor's properties file, and reports all its problems together. */
public final class ConfigurationReader {

    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);
    private static final String NAME = "(\"([^\"]|\"\")+\"|[\\p{L}_][\\p{L}\\p{N}_$]*)";
    private static final Pattern TABLE = Pattern.compile(NAME + "\\." + NAME);

    /** Matches the options of one database or cluster. */
    private static final Pattern NAMED = Pattern.compile("(?:database|connect)\\.([^.]+)\\..+");

    /** A database without slots needs this explicit value, so that a forgotten option cannot leave a slot unmonitored. */
    private static final String NO_SLOT = "none";

    private static final String KAFKA = ".kafka.";

    private static final String NO_LOGIN = "alerts are sent without authentication";

    private final Entries entries;
    private final Addresses addresses;
    private final Set<String> rules;

    private ConfigurationReader(Entries entries, Set<String> rules) {
        this.entries = entries;
        this.addresses = new Addresses(entries);
        this.rules = rules;
    }

    /**
     * Reads a file.
     *
     * @param environment where {@code ${env:NAME}} is looked up
     * @param rules the names of the alert rules
     */
    public static Configuration read(Path file, Map<String, String> environment, Set<String> rules)
            throws ConfigurationException {
        return read(ConfigurationFile.read(file, environment), rules);
    }

    public static Configuration read(ConfigurationFile file, Set<String> rules) throws ConfigurationException {
        ConnectionDefaults.apply(file);
        Configuration configuration = new ConfigurationReader(new Entries(file), rules).configuration();
        file.throwIfWrong();
        return configuration;
    }

    /** Whether the user has listed slots. Call it before {@link #read}, which adds the default slot to the file. */
    public static boolean namesSlots(ConfigurationFile file) {
        return file.entries().keySet().stream().anyMatch(Option.DATABASE_SLOTS::matches);
    }

    private Configuration configuration() {
        List<String> databases = entries.names(Option.DATABASES);
        List<String> clusters = entries.names(Option.CLUSTERS);
        List<DatabaseTarget> targets =
                databases.stream().map(name -> database(name, clusters)).toList();
        List<ConnectTarget> connect =
                clusters.stream().map(name -> cluster(name, targets)).toList();
        refuseUnknown(databases, clusters, targets);
        Duration interval = entries.duration(Option.SAMPLE_INTERVAL);
        if (interval.compareTo(SHORTEST_INTERVAL) < 0) {
            entries.problem(Option.SAMPLE_INTERVAL.key() + " must be at least 100ms");
        }
        Optional<String> token = entries.optional(Option.HTTP_TOKEN);
        if (token.filter(text -> !text.matches("\\p{Graph}{16,}")).isPresent()) {
            entries.problem(Option.HTTP_TOKEN.key()
                    + " needs at least 16 ASCII characters and no space; use the output of: openssl rand -hex 16");
        }
        return new Configuration(
                interval,
                entries.text(Option.HTTP_ADDRESS),
                entries.port(Option.HTTP_PORT),
                token,
                Path.of(entries.text(Option.STATE_FILE)),
                targets,
                connect,
                thresholds(),
                alerts(),
                new Actions(
                        entries.isOn(Option.ACTION_RESTART),
                        entries.isOn(Option.ACTION_HEARTBEAT),
                        entries.size(Option.ACTION_HEARTBEAT_BYTES),
                        entries.isOn(Option.ACTION_STOP),
                        entries.isOn(Option.ACTION_KEEP)),
                databases.stream().flatMap(name -> upkeep(name).stream()).toList(),
                audits(databases),
                secrets());
    }

    private Map<String, Duration> audits(List<String> databases) {
        Map<String, Duration> audits = new HashMap<>();
        for (String name : databases) {
            Duration interval = entries.duration(Option.AUDIT_INTERVAL, name);
            if (interval.compareTo(SHORTEST_INTERVAL) < 0) {
                entries.problem(Option.AUDIT_INTERVAL.key(name) + " must be at least 100ms");
            }
            if (entries.isOn(Option.AUDIT_ON, name)) {
                audits.put(name, interval);
            }
        }
        return audits;
    }

    private Optional<UpkeepTarget> upkeep(String name) {
        Optional<String> user = entries.optional(Option.UPKEEP_USER, name);
        UpkeepTarget target = new UpkeepTarget(
                name,
                entries.all().getOrDefault(Option.DATABASE_URL.key(name), ""),
                user.orElse(""),
                entries.text(Option.UPKEEP_PASSWORD, name),
                entries.duration(Option.UPKEEP_INTERVAL, name),
                Values.names(entries.text(Option.UPKEEP_INBOXES, name)),
                entries.duration(Option.UPKEEP_INBOX_WINDOW, name),
                Arrays.stream(entries.text(Option.UPKEEP_TABLES, name).split(",", -1))
                        .map(text -> table(Option.UPKEEP_TABLES.key(name), text))
                        .toList(),
                table(Option.UPKEEP_INBOX_TABLE.key(name), entries.text(Option.UPKEEP_INBOX_TABLE, name)));
        for (Option option : List.of(Option.UPKEEP_INTERVAL, Option.UPKEEP_INBOX_WINDOW)) {
            if (entries.duration(option, name).isZero()) {
                entries.problem(option.key(name) + " must be greater than 0");
            }
        }
        for (Option option : List.of(Option.UPKEEP_PASSWORD, Option.UPKEEP_INBOXES)) {
            if (user.isEmpty() && entries.optional(option, name).isPresent()) {
                entries.problem(option.key(name) + " has no effect without " + Option.UPKEEP_USER.key(name));
            }
        }
        return user.map(given -> target);
    }

    private TableName table(String key, String text) {
        try {
            return TableName.parse(text);
        } catch (IllegalArgumentException e) {
            entries.problem(key + ": " + e.getMessage());
            return TableName.OUTBOX;
        }
    }

    private DatabaseTarget database(String name, List<String> clusters) {
        String url = entries.text(Option.DATABASE_URL, name);
        List<ExpectedSlot> slots = entries.names(Option.DATABASE_SLOTS, name).stream()
                .filter(slot -> !slot.equals(NO_SLOT))
                .map(slot -> slot(name, slot, clusters))
                .toList();
        Optional<Long> volume = entries.optionalSize(Option.DATABASE_WAL_VOLUME, name);
        Optional<Path> wal = entries.optional(Option.DATABASE_WAL_PATH, name).map(Path::of);
        if (wal.isPresent() && !Files.isDirectory(wal.get())) {
            entries.problem(Option.DATABASE_WAL_PATH.key(name) + " is '" + wal.get()
                    + "', which is not a directory; the disk space forecast needs it");
        }
        return new DatabaseTarget(
                name,
                url,
                entries.text(Option.DATABASE_USER, name),
                entries.text(Option.DATABASE_PASSWORD, name),
                slots,
                wal,
                volume.isPresent() ? OptionalLong.of(volume.get()) : OptionalLong.empty(),
                entries.optional(Option.DATABASE_IDENTIFIER, name),
                standbys(name));
    }

    private List<String> standbys(String name) {
        List<String> urls = entries.optional(Option.DATABASE_STANDBYS, name)
                .map(text -> List.of(text.split("\\s+")))
                .orElse(List.of());
        String key = Option.DATABASE_STANDBYS.key(name);
        if (urls.stream().anyMatch(PostgresUrl::hasPassword)) {
            entries.problem(key + " contains a password; standbys use " + Option.DATABASE_PASSWORD.key(name));
        }
        try {
            return urls.stream()
                    .map(url -> url.startsWith("jdbc:postgresql:")
                            ? url
                            : PostgresUrl.parse(url, Map.of()).jdbcUrl())
                    .toList();
        } catch (IllegalArgumentException e) {
            entries.problem(key + ": " + e.getMessage());
            return List.of();
        }
    }

    private ExpectedSlot slot(String database, String slot, List<String> clusters) {
        Optional<String> connector = entries.optional(Option.SLOT_CONNECTOR, database, slot);
        String key = Option.SLOT_CONNECTOR.key(database, slot);
        Optional<ConnectorRef> reference = Optional.empty();
        if (connector.isPresent()) {
            int slash = connector.get().indexOf('/');
            String cluster = slash < 0 ? "" : connector.get().substring(0, slash);
            if (!clusters.contains(cluster)) {
                entries.problem(key + " is '" + connector.get() + "'; use cluster/connector, with a cluster listed in "
                        + Option.CLUSTERS.key());
            } else {
                reference =
                        Optional.of(new ConnectorRef(cluster, connector.get().substring(slash + 1)));
            }
        }
        String table = entries.text(Option.SLOT_TABLE, database, slot);
        if (!TABLE.matcher(table).matches()) {
            entries.problem(Option.SLOT_TABLE.key(database, slot) + " is '" + table
                    + "'; use schema.table, such as public.outbox, quoted as in SQL");
        }
        return new ExpectedSlot(
                database,
                slot,
                entries.text(Option.SLOT_PUBLICATION, database, slot),
                table,
                reference,
                entries.isOn(Option.SLOT_FAILOVER, database, slot),
                entries.optional(Option.SLOT_CONNECTOR_FILE, database, slot)
                        .flatMap(file -> pipeline(Option.SLOT_CONNECTOR_FILE.key(database, slot), file, slot)),
                Set.copyOf(
                        List.of(entries.text(Option.SLOT_ACCEPT, database, slot).split("[,\\s]+", -1))));
    }

    private Optional<Pipeline> pipeline(String key, String file, String slot) {
        try {
            Pipeline pipeline = Pipeline.of(
                    ConnectorFile.parse(TextFile.read(Path.of(file))).settings());
            pipeline.slot()
                    .filter(other -> !other.equals(slot))
                    .ifPresent(other -> entries.problem(key + ": " + file + " is for slot " + other + ", not " + slot));
            return Optional.of(pipeline);
        } catch (IOException | IllegalArgumentException e) {
            entries.problem(key + ": cannot read " + file + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private ConnectTarget cluster(String name, List<DatabaseTarget> databases) {
        Set<String> connectors = databases.stream()
                .flatMap(database -> database.slots().stream())
                .flatMap(slot -> slot.connector().stream())
                .filter(reference -> reference.cluster().equals(name))
                .map(ConnectorRef::name)
                .collect(Collectors.toSet());
        Map<String, String> kafka = addresses.kafka(name);
        List<String> groups = Values.names(entries.text(Option.CLUSTER_GROUPS, name));
        if (kafka.isEmpty() && !groups.isEmpty()) {
            entries.problem(Option.CLUSTER_GROUPS.key(name) + " has no effect without "
                    + Option.CLUSTER_KAFKA.key(name, "bootstrap.servers"));
        }
        return new ConnectTarget(
                name,
                addresses.web(
                        Option.CLUSTER_URL.key(name),
                        entries.text(Option.CLUSTER_URL, name),
                        "set " + Option.CLUSTER_USER.key(name) + " and " + Option.CLUSTER_PASSWORD.key(name)),
                entries.optional(Option.CLUSTER_USER, name),
                entries.optional(Option.CLUSTER_PASSWORD, name),
                connectors,
                kafka,
                groups);
    }

    private Thresholds thresholds() {
        return new Thresholds(
                entries.duration(Option.STALLED_AFTER),
                entries.duration(Option.CATCHING_UP_LAG),
                entries.size(Option.HELD_BYTES),
                entries.duration(Option.WRITER_AGE),
                entries.size(Option.UNSENT_BYTES));
    }

    private Alerts alerts() {
        Map<String, Duration> holds = new HashMap<>();
        Set<String> disabled = new HashSet<>();
        for (String rule : rules) {
            entries.optionalDuration(Option.ALERT_FOR, rule).ifPresent(hold -> holds.put(rule, hold));
            if (!entries.isOn(Option.ALERT_ON, rule)) {
                disabled.add(rule);
            }
        }
        return new Alerts(
                entries.duration(Option.ALERT_RESOLVE_AFTER),
                entries.optional(Option.ALERT_WEBHOOK)
                        .map(url -> addresses.web(Option.ALERT_WEBHOOK.key(), url, NO_LOGIN)),
                entries.optional(Option.ALERT_ALERTMANAGER)
                        .map(url -> addresses.web(Option.ALERT_ALERTMANAGER.key(), url, NO_LOGIN)),
                entries.optional(Option.ALERT_RUNBOOKS),
                holds,
                disabled);
    }

    /** The values to redact from alerts. Every occurrence is removed, so including a name or a number would make alerts unreadable. */
    private Set<String> secrets() {
        Set<String> secrets = new HashSet<>();
        entries.all().forEach((key, value) -> {
            boolean secret = Arrays.stream(Option.values())
                    .filter(option -> option.kind() == Option.Kind.SECRET && option.matches(key))
                    .anyMatch(option -> option != Option.CLUSTER_KAFKA
                            || SecretRules.isNamed(key.substring(key.indexOf(KAFKA) + KAFKA.length())));
            if (secret && value.length() > 3) {
                secrets.add(value);
            }
        });
        return secrets;
    }

    private void refuseUnknown(List<String> databases, List<String> clusters, List<DatabaseTarget> targets) {
        Set<String> known = new HashSet<>();
        for (Option option : Option.values()) {
            known.addAll(keys(option, databases, clusters, targets));
        }
        for (String key : entries.all().keySet()) {
            boolean ofKafka = clusters.stream().anyMatch(name -> key.startsWith(Option.CLUSTER_KAFKA.key(name, "")));
            if (known.contains(key) || ofKafka) {
                continue;
            }
            Matcher named = NAMED.matcher(key);
            Option list = key.startsWith("database.") ? Option.DATABASES : Option.CLUSTERS;
            if (named.matches() && !(list == Option.DATABASES ? databases : clusters).contains(named.group(1))) {
                entries.problem(key + " refers to " + named.group(1) + ", which is not in " + list.key());
            } else {
                entries.unknown(key, known);
            }
        }
    }

    private Set<String> keys(
            Option option, List<String> databases, List<String> clusters, List<DatabaseTarget> targets) {
        Set<String> keys = new HashSet<>();
        if (option.key().contains("<slot>")) {
            targets.forEach(database ->
                    database.slots().forEach(slot -> keys.add(option.key(database.name(), slot.slot()))));
        } else if (option.key().contains("<database>")) {
            databases.forEach(database -> keys.add(option.key(database)));
        } else if (option.key().contains("<cluster>")) {
            clusters.forEach(cluster -> keys.add(option.key(cluster)));
        } else if (option.key().contains("<rule>")) {
            rules.forEach(rule -> keys.add(option.key(rule)));
        } else {
            keys.add(option.key());
        }
        return keys;
    }
}
