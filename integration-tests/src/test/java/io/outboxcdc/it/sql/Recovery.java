package io.outboxcdc.it.sql;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotReplay;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.service.PostgresUrl;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** The two ways to make a slot anew and send events again, and what the slot holds then. */
final class Recovery {

    static final String CHANGES = "pg_logical_slot_peek_binary_changes('outbox', NULL, NULL, 'proto_version', '1',"
            + " 'publication_names', 'outbox') WHERE get_byte(data, 0) = ascii('I')";

    static final Duration WRITE_PAUSE = Duration.ofSeconds(30);

    private Recovery() {}

    /** The marks of the events in the slot, in its order. */
    static List<String> sent(TestDatabase database) throws SQLException {
        return database.query("SELECT substring(encode(data, 'escape') FROM 'key-[0-9]+') FROM " + CHANGES);
    }

    /** The steps of docs/how-to/recover-a-slot.md, for all events; a script is put into the folder. */
    static void recoverByHand(TestDatabase database, Path folder) throws Exception {
        database.run("SELECT pg_drop_replication_slot('outbox')", "DELETE FROM outbox_slot");
        database.apply(ScriptFolder.only(Files.createTempDirectory(folder, "slot"), "40_slot.sql"));
        database.run(DocumentedSql.of("how-to/recover-a-slot.md", "Without outboxctl")
                .get(0)
                .replace("2026-01-31 12:00+00", "2020-01-01"));
    }

    static long recover(TestDatabase database, Instant since) throws SQLException {
        try (Connection connection = database.connect()) {
            return recover(database, new SlotDatabase(connection, "outbox").read(Optional.empty()), since);
        }
    }

    static long recover(TestDatabase database, SlotContext found, Instant since) throws SQLException {
        try (Connection connection = database.connect()) {
            SlotDatabase slot = new SlotDatabase(connection, "outbox");
            SlotReplay redelivery = new SlotReplay(
                    connection, "outbox", found.server().oldestOpen(), OutboxTables.of(Optional.empty()), WRITE_PAUSE);
            long expected = redelivery.rehearse(since).events();
            slot.perform(new SlotOperation.Recreate(Optional.of(since)), found, Loss.NONE);
            long sent = redelivery
                    .perform(since, "outbox", address(database), step -> {})
                    .events();
            slot.register("outbox");
            assertThat(sent).isGreaterThanOrEqualTo(expected);
            return sent;
        }
    }

    static DatabaseAddress address(TestDatabase database) {
        return new DatabaseAddress(PostgresUrl.parse(database.url("postgres"), Map.of()));
    }
}
