package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Which optional functions and views a server provides. Managed services refuse some, and the monitor works without each. */
final class Capabilities {

    /** A source of facts, the query that probes it, and what is lost without it. */
    enum Source {
        WAL_FILES(
                "pg_ls_waldir()",
                "WAL size is a lower bound, its age counts from the first sample, and the position of a promotion is unknown"),
        ARCHIVE_FILES("pg_ls_archive_statusdir()", "the archiver's backlog is not reported"),
        ARCHIVER("pg_stat_archiver", "archiver failures are not reported"),
        WAL_STATISTICS("pg_stat_wal", "a recreated slot may go unnoticed while the monitor is disconnected"),
        SLOT_STATISTICS("pg_stat_replication_slots", "spills, and a slot recreated between samples, go unnoticed"),
        SPILL_FILES("pg_replication_slots, pg_ls_replslotdir(slot_name)", "spill files are not measured"),
        IDENTIFIER("pg_control_system()", "a replaced server is recognized only by its WAL position"),
        CONTROL_FILE(
                "pg_control_checkpoint() c, pg_control_recovery() r",
                "the position of a restore is unknown, and late checkpoints go unnoticed"),
        POSITION(
                "(SELECT CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() END) p",
                "the WAL is not measured, and slots cannot be watched"),
        TIMELINE(
                "pg_walfile_name(CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() END)",
                "a promotion is noticed late");

        private final String from;
        private final String without;

        Source(String from, String without) {
            this.from = from;
            this.without = without;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(Capabilities.class);

    /**
     * The SQLSTATEs of transient errors: connection loss, rollback, insufficient resources, timeouts, and a slot that is dropped
     * during the query.
     */
    private static final Pattern TRANSIENT = Pattern.compile("(08|40|53|57)...|55P03|42704");

    private final String database;
    private final Map<Source, Boolean> probed = new EnumMap<>(Source.class);
    private final Set<Source> logged = EnumSet.noneOf(Source.class);
    private @Nullable Connection probedOn;

    Capabilities(String database) {
        this.database = database;
    }

    /** Probes once per connection. A source that fails later fails one sample, which closes the connection. */
    void probe(Connection open) throws SQLException {
        if (open.equals(probedOn)) {
            return;
        }
        boolean hasSpillFiles = open.getMetaData().getDatabaseMajorVersion() >= 15;
        for (Source source : Source.values()) {
            probed.put(source, (source != Source.SPILL_FILES || hasSpillFiles) && responds(open, source));
        }
        probedOn = open;
    }

    boolean has(Source source) {
        return probed.getOrDefault(source, false);
    }

    /** The SQL that reads a source, or its substitute. */
    String sql(Source source, String reading, String substitute) {
        return has(source) ? reading : substitute;
    }

    /** Calls a function for a WAL position. Aurora refuses those without logical replication, when there are no slots to compare. */
    String position(String function) {
        return sql(
                Source.POSITION,
                function,
                "CASE current_setting('wal_level') WHEN 'logical' THEN " + function + " ELSE '0/0' END");
    }

    private boolean responds(Connection connection, Source source) throws SQLException {
        try {
            Sql.list(connection, "SELECT * FROM " + source.from + " LIMIT 1", row -> true);
            return true;
        } catch (SQLException e) {
            // Rethrow transient errors, and any error of a role without pg_monitor, from which the server also hides
            // facts silently.
            if (e.getSQLState() == null
                    || TRANSIENT.matcher(e.getSQLState()).matches()
                    || !Sql.isTrue(connection, "pg_has_role('pg_monitor', 'USAGE')")) {
                throw e;
            }
            if (logged.add(source)) {
                LOG.warn(
                        "Database {} refuses {} (SQLSTATE {}): {}.",
                        database,
                        source.from,
                        e.getSQLState(),
                        source.without);
            }
            return false;
        }
    }
}
