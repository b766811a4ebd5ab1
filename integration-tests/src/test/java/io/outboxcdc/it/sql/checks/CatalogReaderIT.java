package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class CatalogReaderIT extends EachPostgresVersion {

    @Test
    @Tag("full")
    void readsTheShippedObjectsWhileTheTableIsLocked() throws SQLException {
        database.apply();
        try (Connection locker = database.connect();
                Statement lock = locker.createStatement();
                Connection connection = database.connect("outbox_monitor");
                Statement session = connection.createStatement()) {
            locker.setAutoCommit(false);
            lock.execute("LOCK TABLE outbox");
            session.execute("SET lock_timeout = 100");

            Catalog catalog = new CatalogReader(connection).read(capturing("public.outbox.*"));

            assertThat(catalog.tables()).singleElement().satisfies(table -> {
                assertThat(table.id()).hasToString("public.outbox");
                assertThat(table.published()).isTrue();
                assertThat(table.column("payload").orElseThrow().type()).isEqualTo("jsonb");
                assertThat(table.column("created_at").orElseThrow().published()).isEqualTo(!version.isAtLeast(15));
            });
            assertThat(catalog.publication().orElseThrow().operations()).containsExactly("insert");
            assertThat(catalog.slot().orElseThrow().lost()).isFalse();
            assertThat(catalog.slot().orElseThrow().failover()).isEqualTo(version.isAtLeast(17));
        }
    }

    @Test
    void resolvesNamesIgnoringCaseAndPartitionsToTheirRoot() throws SQLException {
        database.run(
                "CREATE TABLE \"Events\" (payload text)",
                "CREATE TABLE log (payload text) PARTITION BY LIST (payload)",
                "CREATE TABLE part PARTITION OF log DEFAULT");
        try (Connection connection = database.connect()) {
            Catalog catalog = new CatalogReader(connection).read(capturing("public.events,public.part,public.gone"));

            assertThat(catalog.tables()).extracting(table -> table.id().table()).containsExactly("Events", "log");
            assertThat(catalog.missingTables()).containsExactly(TableName.parse("gone"));
        }
    }

    private static Pipeline capturing(String tables) {
        return Pipeline.of(Map.of(
                "plugin.name",
                "pgoutput",
                "slot.name",
                "outbox",
                "publication.name",
                "outbox",
                "table.include.list",
                tables,
                "transforms",
                "o",
                "transforms.o.type",
                "OutboxRouter"));
    }
}
