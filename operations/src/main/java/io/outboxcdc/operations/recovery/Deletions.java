package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.DELETION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** What an outbox has recorded of the deletion of its rows. See {@code sql/24_deletions.sql}. */
record Deletions(Connection connection, TableName outbox) {

    /** Why a row that the slot has not delivered may be gone. */
    Optional<String> ofUndelivered(String slot, boolean slotIsIntact) throws SQLException {
        if (!OutboxStore.probe(connection, outbox, SLOT).exists()) {
            return Optional.of("a cleanup job can delete undelivered rows of " + outbox.unquoted());
        }
        if (!areRecorded()) {
            // While the slot is intact, the finding about the schema's version says all that is needed.
            return slotIsIntact ? Optional.empty() : Optional.of(unrecorded());
        }
        String query = "SELECT reason FROM %s(?::name, ?) AS reason WHERE reason IS NOT NULL";
        return Sql.texts(
                        connection,
                        query.formatted(OutboxStore.locate(connection, outbox).sql("deleted_events")),
                        slot,
                        slotIsIntact)
                .stream()
                .findFirst();
    }

    /** Records what the slot has passed, while it still exists to show that. Returns why it cannot. It needs the owner's privileges. */
    Optional<String> look() throws SQLException {
        if (!areRecorded()) {
            return Optional.of(unrecorded());
        }
        Sql.execute(
                connection, "SELECT " + OutboxStore.locate(connection, outbox).sql("look_at_deletions") + "()");
        return Optional.empty();
    }

    private String unrecorded() {
        return outbox.unquoted() + " records no deletions of its rows, for which it needs the current schema";
    }

    private boolean areRecorded() throws SQLException {
        return OutboxStore.probe(connection, outbox, DELETION).exists();
    }
}
