package io.outboxcdc.router.internal.connector.recovery;

import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.stored.StoredRelease;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.sql.internal.task.ListPosition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** The task reads and ends the recovery list that a release's command has left unpublished. */
@Tag("ci")
class StoredListIT {

    private static final String OFFSET = "offsets/recovery-list.json";

    static final List<StoredRelease> RELEASES = StoredRelease.having(OFFSET);

    @RegisterExtension
    final Databases databases = new Databases();

    @ParameterizedTest
    @FieldSource("RELEASES")
    void theListHasTheEventsThatKafkaLacked(StoredRelease release) throws Exception {
        TestDatabase database = databases.create(PostgresVersion.PG18);
        release.restore("database", database::connect);
        database.apply();
        ListPosition stored = ListPosition.of(
                        StoredRelease.offset(release.json(OFFSET).required("offsets"), "outbox"))
                .orElseThrow();
        // A list and its offset name tables by OID, which an upgrade keeps and a restore changes.
        database.run(
                "UPDATE outbox_recovery_page SET sources = array_fill('outbox'::regclass::oid, ARRAY[cardinality(sources)])");
        long table = Long.parseLong(database.one("SELECT 'outbox_recovery'::regclass::oid"));
        ListPosition position =
                new ListPosition(stored.id(), table, stored.published(), stored.events(), stored.gone());

        try (Session session = new Session(database.connect("outbox_cdc"))) {
            StoredList list = StoredList.find(session, position).orElseThrow();
            List<StoredList.Row> rows = list.rowsAfter(session, position.published(), 100, 1 << 20);

            assertThat(rows).hasSize((int) stored.events());
            assertThat(rows)
                    .extracting(row -> row.fields().get(0))
                    .containsSubsequence(release.events("missing", "listed"));
            assertThat(rows.get(rows.size() - 1).fields())
                    .contains("invoice", "6", "{\"city\": \"Zürich\", \"event\": \"listed\", \"total\": 30.50}");
            assertThat(list.outboxes(session).at("/0/columns").findValuesAsText("name"))
                    .startsWith("id", "aggregate_type", "aggregate_id");

            list.end(session);
            assertThat(list.outboxes(session)).isEmpty();
        }
    }
}
