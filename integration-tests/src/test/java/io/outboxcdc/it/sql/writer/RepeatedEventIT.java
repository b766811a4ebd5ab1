package io.outboxcdc.it.sql.writer;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A transaction that is repeated after it was committed, in a partitioned outbox, where {@code id} alone is not unique. */
class RepeatedEventIT {

    @RegisterExtension
    final Databases databases = new Databases();

    private TestDatabase database;

    @SuppressWarnings("NullAway.Init") // before each test
    RepeatedEventIT() {}

    @BeforeEach
    void createPartitionedOutbox() throws SQLException {
        database = databases.create(PostgresVersion.PG18);
        Upkeep.of(database, "day");
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop");
    }

    @Test
    void itIsLeftOutOnlyWhereCreatedAtIsTheSameToo() throws SQLException {
        String statement = DocumentedSql.of("how-to/write-events.md", "SQL from any language")
                .get(2);
        assertThat(statement).contains("ON CONFLICT DO NOTHING");
        String withTime = statement
                .replace("payload)", "payload, created_at)")
                .replace("}')", "}', '" + database.one("SELECT now()") + "')");

        database.runAs("shop", statement);
        database.runAs("shop", statement);
        assertThat(database.insertsInSlot()).isEqualTo(2);

        database.runAs("shop", withTime);
        database.runAs("shop", withTime);
        assertThat(database.insertsInSlot()).isEqualTo(3);
    }

    @Test
    void theJavaWriterPublishesItOnceMoreForTheInboxToDrop() throws SQLException {
        OutboxEvent event = OutboxEvent.of("order", "42").withPayloadText("{}").withId(UUID.randomUUID());

        for (int i = 0; i < 2; i++) {
            try (Connection connection = database.connect("shop")) {
                connection.setAutoCommit(false);
                Outbox.create().append(connection, event);
                connection.commit();
            }
        }

        assertThat(database.insertsInSlot()).isEqualTo(2);
    }
}
