package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.state.PendingReplay;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** The monitor's statements work on an outbox whose name needs quotes. */
class NamedPipelineReadingIT extends EachPostgresVersion {

    private static final PipelineNames NAMES =
            PipelineNames.of("mail").withOutbox(new TableName("public", "My Events"));
    private static final ExpectedSlot SLOT = new ExpectedSlot(
            "main",
            NAMES.slot(),
            NAMES.publication(),
            NAMES.outbox().sql(),
            Optional.empty(),
            false,
            Optional.empty(),
            Set.of());

    @Test
    void readsTheDeliveredPositionAndRecordsAPendingReplay() throws SQLException {
        database.install(SqlScripts.bundled().named(NAMES));
        database.run("UPDATE \"My Events_cdc\".\"My Events_slot\" SET delivered_lsn = 'F/0', delivered_at = now()");

        try (PostgresReader reader = reader()) {
            assertThat(registration(reader).delivered()).contains(Lsn.parse("F/0"));
            assertThat(reader.keepEvents(
                            SLOT, new PendingReplay(registration(reader).position(), Optional.empty())))
                    .isTrue();
            assertThat(registration(reader).replayPending()).isTrue();

            database.run("UPDATE \"My Events_cdc\".\"My Events_slot\" SET registered_at = now()");
            assertThat(registration(reader).delivered()).isEmpty();
        }
    }

    private PostgresReader reader() {
        String user = NAMES.role("monitor");
        return new PostgresReader(TestMonitors.target("main", database.url(user), user, List.of(SLOT), List.of()));
    }

    private static SlotRegistration registration(PostgresReader reader) {
        return reader.read().value().orElseThrow().registered().get(NAMES.slot());
    }
}
