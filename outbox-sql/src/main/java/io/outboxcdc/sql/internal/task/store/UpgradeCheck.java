package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY_TOPIC;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SCHEMA_VERSION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * Refuses a schema or a plugin before 0.11.0, so that the relay, the audit and the repairs need no fallback for what those lack.
 * Each method returns a clause with the upgrade step, or nothing if there is no reason to refuse.
 */
public final class UpgradeCheck {

    /**
     * What a program uses, by a table that shows it to be installed, and its newest column. A part that is not installed
     * passes. The parts are checked apart, because an upgrade stops at a lost slot, before the scripts of the audit and the relay.
     */
    public enum Part {
        REGISTRY(SLOT, SLOT, "first_registered_at", OLDEST),
        AUDIT(AUDIT_EVENT, AUDIT_EVENT, "reason", OLDEST),
        RELAY(SHARD, RELAY_TOPIC, "end_offsets", "0.13.0");

        private final SupportingTable table;
        private final SupportingTable tableOfNewest;
        private final String newest;
        private final String since;

        Part(SupportingTable table, SupportingTable tableOfNewest, String newest, String since) {
            this.table = table;
            this.tableOfNewest = tableOfNewest;
            this.newest = newest;
            this.since = since;
        }

        private boolean isOutdated(OutboxStore store) {
            return store.table(table).exists() && !store.table(tableOfNewest).has(newest);
        }
    }

    private static final int OLDEST_MINOR = 11;
    private static final String OLDEST = "0." + OLDEST_MINOR + ".0";

    /** The version records are not readable by the relay's role, and are stale if scripts before 0.4.0 have replaced this procedure. */
    private static final String UNVERSIONED = """
            SELECT EXISTS (SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
                WHERE (nspname, proname) = (?, (? || '_adopt')::name) AND strpos(prosrc, 'Versioned installation') = 0)""";

    /** The newest record counts, because a script that no longer applies, such as the relay's, keeps its old one. */
    private static final String RECORDED =
            " OR (SELECT coalesce(bool_and(substring(version FROM '^0[.]([0-9]{1,6})[.]')::int < %d AND version LIKE '0.%%'), false) FROM %s)";

    private UpgradeCheck() {}

    /** Accepts a user's own table without scripts. */
    public static Optional<String> ofSchema(OutboxStore store, Part part) throws SQLException {
        // Script 15 alone installs nothing that a program uses.
        boolean installed = Stream.of(SLOT, HELD, AUDIT_EVENT, part.table)
                .anyMatch(kind -> store.table(kind).exists());
        return installed && (Part.REGISTRY.isOutdated(store) || part.isOutdated(store) || hasOldVersion(store))
                ? Optional.of("UPGRADE_REQUIRED: the schema of %s.%s is older than %s. Run outboxctl schema apply"
                                .formatted(
                                        store.home().outbox().schema(),
                                        store.home().outbox().table(),
                                        part.since)
                        + " (docs/how-to/upgrade.md). If that stops at a lost slot, recover the slot, and run it again")
                : Optional.empty();
    }

    private static boolean hasOldVersion(OutboxStore store) throws SQLException {
        // Only the scripts since 0.13.0 create a schema of their own.
        if (!store.home().schema().equals(store.home().outbox().schema())) {
            return false;
        }
        StoredTable records = store.table(SCHEMA_VERSION);
        String query = records.isReadable() && records.has("given")
                ? UNVERSIONED + RECORDED.formatted(OLDEST_MINOR, records.sql())
                : UNVERSIONED;
        return Jdbc.list(
                        store.connection(),
                        query,
                        row -> row.getBoolean(1),
                        store.home().schema(),
                        store.home().outbox().table())
                .get(0);
    }

    public static Optional<String> ofPlugin(int major, int minor) {
        return major == 0 && minor < OLDEST_MINOR
                ? Optional.of(
                        "UPGRADE_REQUIRED: the worker's plugin is 0.%d, which is older than %s. Upgrade it on every worker"
                                        .formatted(minor, OLDEST)
                                + " (docs/how-to/install.md#upgrade-the-plugin)")
                : Optional.empty();
    }
}
