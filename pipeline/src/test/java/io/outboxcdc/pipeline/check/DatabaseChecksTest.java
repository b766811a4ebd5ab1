package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Publication;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Role;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Relation;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** States that a test server is hard to bring about, and how findings combine. */
class DatabaseChecksTest {

    private static final TableName OUTBOX = TableName.parse("outbox");

    private Pipeline pipeline = Shipped.with("database.user=outbox_cdc");
    private List<ConnectorFacts> connectors = List.of();
    private ServerSettings server = server("logical", 10);
    private List<CatalogTable> tables = table(false);
    private Optional<Publication> publication =
            Optional.of(new Publication(1, List.of("insert"), true, Optional.empty(), false));
    private Optional<ReplicationSlot> slot = slot("pgoutput", "shop", Optional.empty());
    private Optional<Role> role = Optional.of(new Role("outbox_cdc", true, true, false));

    @Test
    void anEmptyDatabaseGivesAllFindingsAtOnceUnlessTheRelayPublishesIt() {
        server = server("replica", 1);
        tables = List.of();
        publication = Optional.empty();
        slot = Optional.empty();
        role = Optional.empty();
        assertThat(errors())
                .containsExactly(
                        "WAL_LEVEL_NOT_LOGICAL",
                        "NO_FREE_WAL_SENDER",
                        "TABLE_MISSING",
                        "PUBLICATION_MISSING",
                        "SLOT_MISSING",
                        "NO_FREE_SLOT",
                        "ROLE_MISSING");

        tables = table(true);
        assertThat(errors()).containsExactly("TABLE_OF_RELAY");
    }

    @Test
    void aRunningConnectorNeedsNoFreeSlotOrWalSender() {
        server = server("logical", 1);
        slot = slot("pgoutput", "shop", Optional.of(7));
        assertThat(errors()).containsExactly("SLOT_ACTIVE");
        assertThat(findings().toString()).contains("pid 7");

        connectors =
                List.of(ConnectorFacts.assumed("outbox", pipeline.settings().raw()));
        assertThat(errors()).isEmpty();
    }

    @Test
    void aColumnListMayLackCreatedAtUnlessTheRouterReadsIt() {
        assertThat(findings()).isEmpty();

        pipeline = Shipped.with(".table.field.event.timestamp=created_at");
        assertThat(findings())
                .singleElement()
                .asString()
                .contains("[PUBLICATION_WITHOUT_COLUMN]", "SET outbox.publish_created_at = 'on'");
    }

    @Test
    void aWalLimitIsAdvisedOnlyWhereTheMonitorCannotDropTheSlot() {
        server = new ServerSettings("logical", OptionalLong.empty(), 1, 60_000, 0, 1, 10, 1, 10, 1, false);
        assertThat(findings()).isEmpty();

        Pipeline shipped = pipeline;
        for (String change : List.of(
                "connector.class=io.debezium.connector.postgresql.PostgresConnector", ".message.prefix=outbox")) {
            pipeline = Shipped.with(change);
            assertThat(findings()).extracting(Problem::code).contains("max_slot_wal_keep_size");
        }

        pipeline = shipped;
        CatalogTable table = tables.get(0);
        tables = List.of(
                new CatalogTable(table.relations(), table.columns(), Optional.empty(), false, true, List.of(), false));
        assertThat(findings()).extracting(Problem::code).containsExactly("max_slot_wal_keep_size");
    }

    @Test
    void aPhysicalSlotHasNoDatabaseToCompare() {
        slot = slot("", "", Optional.empty());

        assertThat(errors()).containsExactly("SLOT_PLUGIN");
    }

    @Test
    void aFindingIsOneLineWithItsFix() {
        role = Optional.of(new Role("outbox_cdc", false, true, false));

        assertThat(findings())
                .singleElement()
                .hasToString("[ROLE_WITHOUT_LOGIN] role outbox_cdc cannot log in. To do: ALTER ROLE outbox_cdc LOGIN;");
    }

    private List<Problem> findings() {
        Catalog catalog = new Catalog(
                "shop",
                "UTF8",
                server,
                tables,
                tables.isEmpty() ? List.of(OUTBOX) : List.of(),
                publication,
                slot,
                role,
                List.of());
        return Checks.run(pipeline, new Facts("outbox", connectors, Optional.of(catalog), Optional.empty()));
    }

    private Stream<String> errors() {
        return findings().stream().filter(Problem::blocksDeployment).map(Problem::code);
    }

    private static ServerSettings server(String walLevel, int limit) {
        return new ServerSettings(walLevel, OptionalLong.of(1), 1, 60_000, 0, 1, limit, 1, limit, 1, false);
    }

    private static Optional<ReplicationSlot> slot(String plugin, String database, Optional<Integer> pid) {
        return Optional.of(new ReplicationSlot(
                plugin, database, pid, "pid 7", false, false, false, Optional.empty(), Optional.empty()));
    }

    private static List<CatalogTable> table(boolean ofRelay) {
        List<Column> columns = new ArrayList<>();
        Stream.of("id", "aggregate_type", "aggregate_id", "event_type", "payload", "headers")
                .forEach(name -> columns.add(new Column(name, "text", 'S', false, false, false, false, true)));
        columns.add(new Column("created_at", "timestamp with time zone", 'D', false, true, false, false, false));
        return List.of(new CatalogTable(
                List.of(new Relation(OUTBOX, false, true, true)),
                columns,
                Optional.empty(),
                ofRelay,
                true,
                List.of(),
                true));
    }
}
