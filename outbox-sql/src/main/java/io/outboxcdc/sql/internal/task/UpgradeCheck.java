package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Refuses a schema or a plugin before 0.11.0, so that the relay, the audit and the repairs need no fallback for what those lack.
 * Each method returns a clause with the upgrade step, or nothing if there is no reason to refuse.
 */
public final class UpgradeCheck {

    /**
     * What a program uses, by a table, the column that tells it from a user's, and its newest column. A part that is not installed
     * passes. The parts are checked apart, because an upgrade stops at a lost slot, before the scripts of the audit and the relay.
     */
    public enum Part {
        REGISTRY("_slot", "registered_lsn", "first_registered_at", OLDEST),
        AUDIT("_audit_event", "found_at", "reason", OLDEST),
        RELAY("_shard", "leased_until", "installation", "0.12.0");

        private final String suffix;
        private final String marker;
        private final String newest;
        private final String since;

        Part(String suffix, String marker, String newest, String since) {
            this.suffix = suffix;
            this.marker = marker;
            this.newest = newest;
            this.since = since;
        }
    }

    private static final int OLDEST_MINOR = 11;
    private static final String OLDEST = "0." + OLDEST_MINOR + ".0";

    /**
     * Reads only the catalog, which every role may. The version records are not readable by the relay's role, and are stale if
     * scripts before 0.4.0 have replaced the procedure {@code adopt}. Script 15 alone installs nothing that a program uses.
     */
    private static final String CATALOG = """
            WITH outbox AS (SELECT n.oid AS space, ?::text AS name FROM pg_namespace n WHERE nspname = ?),
            part (suffix, marker, newest) AS (
                VALUES (?::text, ?::text, ?::text), (?, ?, ?), ('_held', 'hold_key', 'hold_key'), ('_audit_event', 'found_at', 'found_at')),
            installed AS (
                SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = newest) AS current
                FROM outbox, part, pg_class c JOIN pg_attribute ON attrelid = c.oid
                WHERE (relnamespace, relname) = (space, (name || suffix)::name) AND attname = marker)
            SELECT false IN (SELECT current FROM installed)
                    OR EXISTS (SELECT FROM pg_proc WHERE (pronamespace, proname) = (space, (name || '_adopt')::name)
                        AND strpos(prosrc, 'Versioned installation') = 0),
                (SELECT c.oid::regclass::text FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'given'
                    WHERE (relnamespace, relname) = (space, (name || '_schema_version')::name)
                        AND has_schema_privilege(space, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'))
            FROM outbox WHERE EXISTS (SELECT FROM installed)""";

    /** The newest record counts, because a script that no longer applies, such as the relay's, keeps its old one. */
    private static final String RECORDED =
            "SELECT coalesce(bool_and(substring(version FROM '^0[.]([0-9]{1,6})[.]')::int < %d AND version LIKE '0.%%'), false) FROM %s";

    /** @param records the table of the recorded versions, if this role can read it */
    private record Catalog(boolean outdated, Optional<String> records) {}

    private UpgradeCheck() {}

    /** Accepts a user's own table without scripts. */
    public static Optional<String> ofSchema(Connection connection, String schema, String table, Part part)
            throws SQLException {
        Part registry = Part.REGISTRY;
        Catalog catalog = Jdbc.first(
                        connection,
                        CATALOG,
                        row -> new Catalog(row.getBoolean(1), Optional.ofNullable(row.getString(2))),
                        table,
                        schema,
                        registry.suffix,
                        registry.marker,
                        registry.newest,
                        part.suffix,
                        part.marker,
                        part.newest)
                .orElse(new Catalog(false, Optional.empty()));
        boolean outdated = catalog.outdated()
                || (catalog.records().isPresent()
                        && Jdbc.list(
                                        connection,
                                        RECORDED.formatted(
                                                OLDEST_MINOR, catalog.records().get()),
                                        row -> row.getBoolean(1))
                                .get(0));
        return outdated
                ? Optional.of("UPGRADE_REQUIRED: the schema of %s.%s is older than %s. Run outboxctl schema apply"
                                .formatted(schema, table, part.since)
                        + " (docs/how-to/upgrade.md). If that stops at a lost slot, recover the slot, and run it again")
                : Optional.empty();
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
