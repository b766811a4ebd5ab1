package io.outboxcdc.monitor.config;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Every option of the configuration file. A part in angle brackets stands for a name that another option lists. */
enum Option {
    SAMPLE_INTERVAL("sample.interval", Kind.DURATION, "5s", "Interval between samples."),
    HTTP_ADDRESS(
            "http.address",
            Kind.TEXT,
            "127.0.0.1",
            "Listen address for the page and metrics; 0.0.0.0 for all interfaces."),
    HTTP_PORT("http.port", Kind.NUMBER, "8090", "Listen port; 0 picks a free one."),
    HTTP_TOKEN(
            "http.token",
            Kind.SECRET,
            "",
            "Enables the page's lists and event lookups, and hides event ids from requests without it; at least 16 characters."),
    STATE_FILE("state.file", Kind.TEXT, "slot-monitor.state", "File that holds the monitor's state across restarts."),

    DATABASES("databases", Kind.NAMES, null, "Comma-separated labels of the databases to monitor."),
    DATABASE_URL("database.<database>.jdbc.url", Kind.TEXT, null, "jdbc:postgresql://host:port/database"),
    DATABASE_USER("database.<database>.user", Kind.TEXT, "outbox_monitor", "A role with pg_monitor."),
    DATABASE_PASSWORD("database.<database>.password", Kind.SECRET, "", "Password of the monitor's role."),
    DATABASE_SLOTS(
            "database.<database>.slots",
            Kind.NAMES,
            "*",
            "Slots that must exist, separated by commas. `*` adds every other slot of the server; none watches no slot."),
    DATABASE_WAL_PATH(
            "database.<database>.wal.path", Kind.TEXT, "", "A directory on the WAL volume, if it is mounted locally."),
    DATABASE_WAL_VOLUME(
            "database.<database>.wal.volume",
            Kind.SIZE,
            "",
            "Disk space that WAL can use: the free space plus the size of pg_wal, less what tables on that disk will grow by."),
    DATABASE_IDENTIFIER(
            "database.<database>.system.identifier",
            Kind.TEXT,
            "",
            "Expected system identifier (pg_control_system); defaults to the first one seen. To acknowledge a"
                    + " server change, set it or register the slot on the new server."),
    DATABASE_STANDBYS(
            "database.<database>.standby.jdbc.urls",
            Kind.TEXT,
            "",
            "Space-separated URLs of standbys that must synchronize the slots. They use the same user and"
                    + " password."),
    AUDIT_ON(
            "database.<database>.audit.enabled",
            Kind.SWITCH,
            "on",
            "Compare outbox rows with Kafka, for each slot whose connector and Kafka properties are known."),
    AUDIT_INTERVAL("database.<database>.audit.interval", Kind.DURATION, "15s", "Delay between audit rounds."),
    UPKEEP_USER(
            "database.<database>.upkeep.user",
            Kind.TEXT,
            "",
            "Runs maintenance; a member of outbox_owner, and of inbox_consumer for inbox retention. See [logins](#logins)."),
    UPKEEP_PASSWORD("database.<database>.upkeep.password", Kind.SECRET, "", "Password of the maintenance user."),
    UPKEEP_INTERVAL("database.<database>.upkeep.interval", Kind.DURATION, "1min", "Delay between maintenance runs."),
    UPKEEP_TABLES(
            "database.<database>.upkeep.tables",
            Kind.TEXT,
            "",
            "The outboxes to maintain, as schema.table, separated by commas. By default, those that were installed with"
                    + " the maintenance user, or else public.outbox."),
    UPKEEP_INBOX_TABLE(
            "database.<database>.upkeep.inbox.table", Kind.TEXT, "public.inbox", "The inbox, as schema.table."),
    UPKEEP_INBOXES(
            "database.<database>.upkeep.inbox.consumers",
            Kind.NAMES,
            "",
            "Comma-separated consumers whose expired inbox claims are deleted."),
    UPKEEP_INBOX_WINDOW(
            "database.<database>.upkeep.inbox.window",
            Kind.DURATION,
            "30d",
            "Retention of inbox claims. Must exceed the topic retention and the longest outage."),
    RECOVERY_USER(
            "database.<database>.recovery.user",
            Kind.TEXT,
            "",
            "Recovers lost slots; a member of outbox_owner with REPLICATION. See [logins](#logins)."),
    RECOVERY_PASSWORD("database.<database>.recovery.password", Kind.SECRET, "", "Password of the recovery user."),
    SLOT_PUBLICATION(
            "database.<database>.slot.<slot>.publication",
            Kind.TEXT,
            "outbox",
            "Publication, if the connector configuration is unavailable."),
    SLOT_TABLE(
            "database.<database>.slot.<slot>.table",
            Kind.TEXT,
            "public.outbox",
            "The outbox, as schema.table. The connector's other outbox tables are found automatically."),
    SLOT_CONNECTOR_FILE(
            "database.<database>.slot.<slot>.connector.file",
            Kind.TEXT,
            "",
            "The connector's JSON configuration, for the checks where Connect has no REST API. Read at startup."),
    SLOT_ACCEPT(
            "database.<database>.slot.<slot>.accept",
            Kind.TEXT,
            "",
            "Finding codes that do not raise OutboxPreflight, separated by commas. PUBLICATION_ROW_FILTER accepts the current [row filter](#row-filters)."),
    SLOT_CONNECTOR(
            "database.<database>.slot.<slot>.connector",
            Kind.TEXT,
            "",
            "The connector that reads the slot, as cluster/connector."),
    SLOT_CADENCE(
            "database.<database>.slot.<slot>.cadence",
            Kind.DURATION,
            "",
            "Time between the runs of a [scheduled reader](#scheduled-readers)."),
    SLOT_FAILOVER(
            "database.<database>.slot.<slot>.failover.required",
            Kind.SWITCH,
            "off",
            "Whether a standby must synchronize the slot. Before PostgreSQL 17, requires standby URLs."),

    CLUSTERS("connect.clusters", Kind.NAMES, "", "Comma-separated labels of the Connect clusters to monitor."),
    CLUSTER_URL("connect.<cluster>.url", Kind.TEXT, null, "REST API, as a URL or host:port."),
    CLUSTER_USER("connect.<cluster>.user", Kind.TEXT, "", "User for basic authentication."),
    CLUSTER_PASSWORD("connect.<cluster>.password", Kind.SECRET, "", "Password for basic authentication."),
    CLUSTER_KAFKA(
            "connect.<cluster>.kafka.<setting>",
            Kind.SECRET,
            "",
            "A Kafka consumer property, such as bootstrap.servers. Enables heartbeat and dead-letter monitoring."),
    CLUSTER_GROUPS(
            "connect.<cluster>.consumer.groups",
            Kind.TEXT,
            "",
            "Comma-separated consumer groups whose lag is measured. Requires the Kafka properties."),

    STALLED_AFTER(
            "state.stalled.after",
            Kind.DURATION,
            "30s",
            "Time without confirmed progress, beyond the heartbeat and offset flush intervals, that counts as a stall."),
    CATCHING_UP_LAG("state.catching.up.lag", Kind.DURATION, "15s", "Lag at which a slot is CATCHING_UP."),
    HELD_BYTES(
            "state.held.by.transaction.size", Kind.SIZE, "64MB", "Confirmed WAL that an open transaction may retain."),
    WRITER_AGE("state.writer.age", Kind.DURATION, "60s", "Age at which a write transaction is reported as a cause."),
    UNSENT_BYTES("state.unsent.size", Kind.SIZE, "16MB", "Unsent WAL above which a slot can be in BACKPRESSURE."),

    ALERT_RESOLVE_AFTER(
            "alert.resolve.after",
            Kind.DURATION,
            "1min",
            "How long a condition must be clear before its alert resolves."),
    ALERT_WEBHOOK("alert.webhook.url", Kind.SECRET, "", "Webhook that receives alerts as JSON."),
    ALERT_ALERTMANAGER("alert.alertmanager.url", Kind.TEXT, "", "Alertmanager (API v2) that receives alerts."),
    ALERT_INCIDENTS(
            "alert.incidents",
            Kind.SWITCH,
            "on",
            "Send [incidents](../how-to/monitoring.md#incidents) to the webhook and Alertmanager, instead of each alert."),
    ALERT_RUNBOOKS(
            "alert.runbook.url",
            Kind.TEXT,
            "",
            "Runbook URL for links in alerts. Defaults to the monitor's own copy, or to the page's path in the"
                    + " manual if the monitor listens on loopback."),
    ALERT_FOR(
            "alert.<rule>.for",
            Kind.DURATION,
            "",
            "Overrides how long a condition must hold before the alert fires, as in alert.OutboxLagHigh.for."),
    ALERT_ON("alert.<rule>.enabled", Kind.SWITCH, "on", "Whether the monitor raises this alert."),

    ACTION_RESTART(
            "action.restart",
            Kind.SWITCH,
            "on",
            "Restart FAILED tasks with backoff, RUNNING tasks disconnected from their slot for a minute, and"
                    + " stalled tasks within 45 minutes of slot loss or a full disk."),
    ACTION_HEARTBEAT(
            "action.heartbeat",
            Kind.SWITCH,
            "on",
            "Emit a heartbeat when an idle slot retains too much WAL, or slot loss or a full disk is near."),
    ACTION_HEARTBEAT_BYTES("action.heartbeat.size", Kind.SIZE, "64MB", "Amount of WAL that triggers this heartbeat."),
    ACTION_STOP(
            "action.stop",
            Kind.SWITCH,
            "",
            "Stop the connector when its slot is missing or lost, so that it cannot silently create a new one. If unset,"
                    + " stop only an outbox's connector of Debezium's class, unless its snapshot mode is always or"
                    + " when_needed, or an unattended recovery takes over."),
    ACTION_TERMINATE(
            "action.terminate",
            Kind.SWITCH,
            "on",
            "End the WAL sender of an outbox's slot if PostgreSQL has told it to exit and it blocks checkpoints."),
    ACTION_DROP(
            "action.drop",
            Kind.SWITCH,
            "on",
            "Drop an outbox's stalled slot before its WAL fills the disk, if a replay loses nothing. Needs the recovery login."),
    ACTION_KEEP(
            "action.keep",
            Kind.SWITCH,
            "on",
            "Record skipped events in `outbox_slot`, so that retention keeps them until they are replayed.");

    /** The type of an option's value. */
    enum Kind {
        TEXT,
        SECRET,
        NUMBER,
        DURATION,
        SIZE,
        SWITCH,
        NAMES
    }

    private final String key;
    private final Kind kind;
    private final Optional<String> byDefault;
    private final String meaning;

    Option(String key, Kind kind, @Nullable String byDefault, String meaning) {
        this.key = key;
        this.kind = kind;
        this.byDefault = Optional.ofNullable(byDefault);
        this.meaning = meaning;
    }

    String key() {
        return key;
    }

    Kind kind() {
        return kind;
    }

    /** The default value; empty if the option is required. */
    Optional<String> byDefault() {
        return byDefault;
    }

    String meaning() {
        return meaning;
    }

    /** The key with names in place of the angle brackets. */
    String key(String... names) {
        String full = key;
        for (String name : names) {
            full = full.replaceFirst("<[a-z]+>", Matcher.quoteReplacement(name));
        }
        return full;
    }

    /** Whether a key in the file sets this option, for any database, slot or cluster. */
    boolean matches(String entry) {
        String pattern = Pattern.quote(key).replace("<setting>", "\\E.+\\Q").replaceAll("<[a-z]+>", "\\\\E[^.]+\\\\Q");
        return entry.matches(pattern);
    }
}
