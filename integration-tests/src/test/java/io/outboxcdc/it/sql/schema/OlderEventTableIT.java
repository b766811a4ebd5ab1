package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.SQLException;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** What the triggers copy that the how-to puts on a polling publisher's table. */
class OlderEventTableIT {

    @RegisterExtension
    final Databases databases = new Databases();

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.sql.fixture.PostgresVersion#available")
    @Tag("full")
    void anEventThatTheOlderTableDiscardsIsNotPublished(PostgresVersion version) throws SQLException {
        List<String> blocks = DocumentedSql.of("how-to/write-events.md#migrate-from-your-own-poller");
        String olderTable = blocks.get(0);
        String cut = blocks.get(2);
        String write = "INSERT INTO event (number, aggregate_type, aggregate_id, event_type, payload)"
                + " OVERRIDING SYSTEM VALUE VALUES (1, 'order', '7', 'OrderPlaced', '{}') ON CONFLICT DO NOTHING";
        TestDatabase database = databases.create(version);
        database.apply();
        database.run(olderTable, cut);

        database.run(write, write);

        assertThat(database.one("SELECT count(*) FROM event WHERE sent")).isEqualTo("1");
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("1");
    }
}
