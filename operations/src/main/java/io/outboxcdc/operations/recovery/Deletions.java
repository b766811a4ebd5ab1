package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.DELETION;

/** What an outbox has recorded of the deletion of its rows. See {@code sql/24_deletions.sql}. */
record Deletions(Connection connection, TableName outbox) {

    /** Why a row that the slot has not delivered may be gone. */
    Optional<String> ofUndelivered(String slot, boolean slotIsIntact) throws SQLException {
        if (!areRecorded()) {
            return Optional.of("a cleanup job can delete undelivered rows of " + outbox.unquoted());
        }
        String query = "SELECT reason FROM %s(?::name, ?) AS reason WHERE reason IS NOT NULL";
        return Sql.texts(
                        connection,
                        query.formatted(outbox.related("deleted_events").sql()),
                        slot,
                        slotIsIntact)
                .stream()
                .findFirst();
    }

    /** Records what the slot has passed, while it still exists to show that. It needs the owner's privileges. */
    void look() throws SQLException {
        if (areRecorded()) {
            Sql.execute(
                    connection, "SELECT " + outbox.related("look_at_deletions").sql() + "()");
        }
    }

    private boolean areRecorded() throws SQLException {
        return OutboxStore.probe(connection, outbox, DELETION).exists();
    }
}
