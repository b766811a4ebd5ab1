package io.outboxcdc.monitor.config;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.monitor.config.Configuration.Actions;
import io.outboxcdc.monitor.config.Configuration.Alerts;
import io.outboxcdc.monitor.config.Configuration.Stop;
import io.outboxcdc.pipeline.check.SecretRules;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Values;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the monitor's properties file, and reports all its problems together. */
public final class ConfigurationReader {

    private static final String KAFKA = ".kafka.";

    static final String NO_LOGIN = "alerts are sent without authentication";

    private final Entries entries;

    private final Set<String> rules;

    private ConfigurationReader(Entries entries, Set<String> rules) {
        this.entries = entries;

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
        Entries entries = new Entries(file, new HashSet<>(), List.of());
        Configuration configuration = new ConfigurationReader(entries, rules).configuration();
        entries.refuseUnknown();
        file.throwIfWrong();
        return configuration;
    }

    private Configuration configuration() {
        List<Entries> databases = entries.each(Option.DATABASES);
        List<Entries> clusters = entries.each(Option.CLUSTERS);
        List<String> clusterNames = clusters.stream().map(Entries::name).toList();
        List<DatabaseTarget> targets = databases.stream()
                .map(database -> new DatabaseSection(database, clusterNames).read())
                .toList();
        List<ExpectedSlot> slots =
                targets.stream().flatMap(target -> target.slots().stream()).toList();
        Optional<String> token = entries.optional(Option.HTTP_TOKEN);
        if (token.filter(text -> !text.matches("\\p{Graph}{16,}")).isPresent()) {
            entries.problem(
                    Option.HTTP_TOKEN,
                    "needs at least 16 ASCII characters and no space; use the output of: openssl rand -hex 16");
        }
        return new Configuration(
                entries.interval(Option.SAMPLE_INTERVAL),
                entries.text(Option.HTTP_ADDRESS),
                entries.parsed(Option.HTTP_PORT, Values::port).orElse(0),
                token,
                Path.of(entries.text(Option.STATE_FILE)),
                targets,
                clusters.stream()
                        .map(cluster -> new ClusterSection(cluster).read().watching(slots))
                        .toList(),
                thresholds(targets),
                alerts(),
                new Actions(
                        entries.isOn(Option.ACTION_RESTART),
                        entries.isOn(Option.ACTION_HEARTBEAT),
                        entries.size(Option.ACTION_HEARTBEAT_BYTES),
                        entries.parsed(Option.ACTION_STOP, Values::bool)
                                .map(on -> on ? Stop.ALL : Stop.NONE)
                                .orElse(Stop.THOSE_THAT_COULD_SKIP),
                        entries.isOn(Option.ACTION_KEEP),
                        entries.isOn(Option.ACTION_TERMINATE),
                        entries.isOn(Option.ACTION_DROP)),
                databases.stream()
                        .flatMap(database -> new MaintenanceSection(database).read().stream())
                        .toList(),
                recoveries(databases),
                audits(databases),
                secrets());
    }

    private static Map<String, DatabaseAddress> recoveries(List<Entries> databases) {
        Map<String, DatabaseAddress> logins = new HashMap<>();
        databases.forEach(database ->
                new RecoverySection(database).read().ifPresent(login -> logins.put(database.name(), login)));
        return logins;
    }

    private static Map<String, Duration> audits(List<Entries> databases) {
        Map<String, Duration> audits = new HashMap<>();
        for (Entries database : databases) {
            Duration interval = database.interval(Option.AUDIT_INTERVAL);
            if (database.isOn(Option.AUDIT_ON)) {
                audits.put(database.name(), interval);
            }
        }
        return audits;
    }

    private Thresholds thresholds(List<DatabaseTarget> targets) {
        Map<String, Duration> schedules = new HashMap<>();
        targets.forEach(target -> schedules.putAll(new ScheduleSection(entries.of(target.name())).read(target)));
        return new Thresholds(
                entries.duration(Option.STALLED_AFTER),
                entries.duration(Option.CATCHING_UP_LAG),
                entries.size(Option.HELD_BYTES),
                entries.duration(Option.WRITER_AGE),
                entries.size(Option.UNSENT_BYTES),
                schedules);
    }

    private Alerts alerts() {
        Map<String, Duration> holds = new HashMap<>();
        Set<String> disabled = new HashSet<>();
        for (String rule : rules) {
            entries.of(rule).parsed(Option.ALERT_FOR, Values::duration).ifPresent(hold -> holds.put(rule, hold));
            if (!entries.of(rule).isOn(Option.ALERT_ON)) {
                disabled.add(rule);
            }
        }
        return new Alerts(
                entries.duration(Option.ALERT_RESOLVE_AFTER),
                entries.httpUrl(Option.ALERT_WEBHOOK, NO_LOGIN),
                entries.httpUrl(Option.ALERT_ALERTMANAGER, NO_LOGIN),
                entries.optional(Option.ALERT_RUNBOOKS),
                holds,
                disabled,
                entries.isOn(Option.ALERT_INCIDENTS));
    }

    /** The values to redact from alerts. Every occurrence is removed, so including a name or a number would make alerts unreadable. */
    private Set<String> secrets() {
        Set<String> secrets = new HashSet<>();
        entries.file().entries().forEach((key, value) -> {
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
}
