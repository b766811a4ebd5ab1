package io.outboxcdc.stack;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;

import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Checks that an existing PostgreSQL server is suitable for an outbox connector. */
final class GivenPostgres {

    /** Has no row if the installed SQL records no deliveries, or the role may not change them. */
    private static final String HAS_RECEIPT = """
            SELECT array_agg(attname) @> '{receipt}' FROM pg_attribute
            WHERE attrelid = to_regclass('outbox_cdc.outbox_slot') AND has_column_privilege(attrelid, attnum, 'UPDATE')
            HAVING array_agg(attname) @> '{delivered_lsn}'""";

    /** Logs the slot's own position, because a task can end before it has recorded that. */
    private static final String TAKE = """
            WITH taken AS (
                UPDATE outbox_cdc.outbox_slot r SET %s FROM pg_replication_slots s
                WHERE r.slot_name = ? AND s.slot_name = r.slot_name
                    AND (delivered_at > registered_at OR confirmed_flush_lsn > registered_lsn)
                RETURNING r.slot_name, confirmed_flush_lsn)
            INSERT INTO outbox_cdc.outbox_slot_log (action, slot_name, to_lsn, lost)
            SELECT 'advance', slot_name, confirmed_flush_lsn, 'taken by a temporary Kafka cluster' FROM taken""";

    private GivenPostgres() {}

    /**
     * Checks the server before any component is started.
     *
     * @throws StackException if the server is unreachable, the polling relay publishes its outbox, or {@code wal_level}
     *     is not {@code logical}
     */
    static void check(PostgresAddress address) {
        String walLevel;
        boolean publishedByRelay;
        try (Connection connection = address.connect()) {
            walLevel = Sql.text(connection, "SHOW wal_level");
            publishedByRelay = new CatalogReader(connection).isOfRelay(TableName.parse("outbox"));
        } catch (SQLException e) {
            String hint =
                    address.password().isEmpty() ? " No password was given: set it in the URL or in PGPASSWORD." : "";
            if (e.getCause() instanceof UnknownHostException) {
                hint = " The host " + address.host() + " cannot be resolved.";
            }
            throw new StackException(
                    "PostgreSQL cannot be reached at %s: %s%s".formatted(address, firstLine(e), hint), e);
        }
        if (publishedByRelay) {
            throw new StackException(
                    ("The polling relay publishes public.outbox in %s, so a connector must not also read it. Pass"
                                    + " --bootstrap-servers to run the demo against the relay's Kafka, or see"
                                    + " docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc to switch to the connector.")
                            .formatted(address));
        }
        if (!walLevel.equals("logical")) {
            throw new StackException(("PostgreSQL at %s has wal_level = %s, logical is needed. "
                            + "Run ALTER SYSTEM SET wal_level = 'logical' as superuser, also enable track_commit_timestamp, then restart PostgreSQL.")
                    .formatted(address, walLevel));
        }
    }

    /**
     * Protects another pipeline's events, because a slot delivers each change to only one consumer.
     *
     * @throws StackException if the slot already exists in the database
     */
    static void checkNoSlotIsTaken(PostgresAddress address, String slot) {
        try (Connection connection = address.connect()) {
            if (Sql.isTrue(
                    connection,
                    "SELECT database = current_database() FROM pg_replication_slots WHERE slot_name = ?",
                    slot)) {
                throw new StackException(
                        ("The slot '%s' already exists in %s. Its pending events would go to this command's temporary Kafka,"
                                        + " and your connector would never see them. Use a database without a pipeline, or pass --take-slot if"
                                        + " you do not need them.")
                                .formatted(slot, address));
            }
        } catch (SQLException e) {
            throw new StackException("Cannot query PostgreSQL at %s: %s".formatted(address, firstLine(e)), e);
        }
    }

    /** Records that the slot continues on a new Kafka cluster without its earlier events, which the task would otherwise refuse. */
    static void takeSlot(PostgresAddress address, String slot) {
        try (Connection connection = address.connect()) {
            Optional<Boolean> hasReceipt = Sql.first(connection, HAS_RECEIPT, row -> row.getBoolean(1));
            if (hasReceipt.isPresent()) {
                Sql.execute(
                        connection,
                        TAKE.formatted(hasReceipt.get() ? "receipt = NULL" : "delivered_lsn = delivered_lsn"),
                        slot);
            }
        } catch (SQLException e) {
            throw new StackException("Cannot take the slot '%s' in %s: %s".formatted(slot, address, firstLine(e)), e);
        }
    }

    private static String firstLine(SQLException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
