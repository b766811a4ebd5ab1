package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads a value that changes while a slot follows its server, even if that server is idle. Not thread-safe. */
final class ConfirmedPosition implements Supplier<Optional<?>> {

    /** Writes a commit record, which no client of a slot receives as a change or message. */
    private static final String ADVANCE_WAL = "SELECT pg_current_xact_id() WHERE NOT pg_is_in_recovery()";

    private static final String AT_END_OF_STANDBY = """
            SELECT pg_is_in_recovery() AND confirmed_flush_lsn >= pg_last_wal_replay_lsn()
            FROM pg_replication_slots WHERE slot_name = ?""";

    private static final int READS_PER_WRITE = 5;

    private final DatabaseAddress database;
    private final String slot;
    private final Supplier<Optional<?>> storedOffset;
    private int reads;

    /** A standby cannot write. At the end of its WAL, {@code storedOffset} stands in, which each heartbeat changes. */
    ConfirmedPosition(DatabaseAddress database, String slot, Supplier<Optional<?>> storedOffset) {
        this.database = database;
        this.slot = slot;
        this.storedOffset = storedOffset;
    }

    @Override
    public Optional<?> get() {
        try (Connection connection = database.connect()) {
            Optional<?> confirmed = new CatalogReader(connection).slot(slot).flatMap(ReplicationSlot::confirmed);
            if (reads++ % READS_PER_WRITE == 0) {
                Sql.texts(connection, ADVANCE_WAL);
            }
            return Sql.isTrue(connection, AT_END_OF_STANDBY, slot) ? storedOffset.get() : confirmed;
        } catch (SQLException e) {
            throw new OperationException("Cannot read PostgreSQL at " + database + ": " + e.getMessage(), e);
        }
    }
}
