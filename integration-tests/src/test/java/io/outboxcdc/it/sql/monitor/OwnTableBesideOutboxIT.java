package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Advice to publish another pipeline's outbox would deliver its events a second time. */
class OwnTableBesideOutboxIT extends EachPostgresVersion {

    @ParameterizedTest
    @ValueSource(
            strings = {"ALTER PUBLICATION events DROP TABLE events", "DROP PUBLICATION events", "DROP TABLE events"})
    void aFaultOfTheOwnTableDoesNotConcernTheSuppliedOutbox(String fault) throws SQLException {
        database.install(SqlScripts.bundled());
        database.run("CREATE TABLE events (LIKE outbox); CREATE PUBLICATION events FOR TABLE events; " + fault);

        assertThat(read("events", "public.events").problem().orElseThrow()).doesNotContain("public.outbox");
    }

    @Test
    void theSuppliedOutboxStillCountsForItsOwnSlot() throws SQLException {
        database.install(SqlScripts.bundled());
        database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE outbox"));

        assertThat(read("outbox", "public.outbx").catalog().tables())
                .anyMatch(table -> table.id().equals(TableName.parse("outbox")));
    }

    private PublicationFacts read(String name, String table) {
        Pipeline pipeline = Pipeline.of(Map.of(
                "connector.class", "io.outboxcdc.router.OutboxConnector",
                "plugin.name", "pgoutput",
                "slot.name", name,
                "publication.name", name,
                "publication.autocreate.mode", "disabled",
                "table.include.list", table,
                "transforms", "outbox",
                "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter",
                "transforms.outbox.table.include.list", table));
        ExpectedSlot slot = new ExpectedSlot(
                "main", name, name, "public.outbox", Optional.empty(), false, Optional.of(pipeline), Set.of());
        String user = "outbox_monitor";
        try (PostgresReader reader =
                new PostgresReader(TestMonitors.target("main", database.url(user), user, List.of(slot), List.of()))) {
            return reader.read().value().orElseThrow().publications().get(name);
        }
    }
}
