package io.outboxcdc.it.sql.checks;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.read.UnresolvedCounts;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** The monitor beside many unrelated tables. */
@Tag("full")
class LargeCatalogIT extends AuditedDatabase {

    private static final int TABLES = Integer.getInteger("catalog.tables", 20_000);
    private static final String OTHER_TABLES = """
            DO $$ BEGIN FOR n IN 1..%d LOOP
                EXECUTE 'CREATE TABLE other_' || n || ' (id int)';
                IF mod(n, 500) = 0 THEN COMMIT; END IF;
            END LOOP; END $$""";
    private static final String STATEMENTS = " FROM pg_stat_statements WHERE userid = 'outbox_monitor'::regrole";
    private static final String COSTLIEST =
            "SELECT concat_ws(' ', shared_blks_hit, calls, right(regexp_replace(query, '\\s+', ' ', 'g'), 200))"
                    + STATEMENTS + " ORDER BY shared_blks_hit DESC LIMIT 10";
    private static final String COMMONEST =
            "SELECT concat_ws(' ', calls, shared_blks_hit, round(total_exec_time), left(regexp_replace(query, '\\s+', ' ', 'g'), 130))"
                    + STATEMENTS + " ORDER BY calls DESC";
    private static final int SAMPLES = 12;
    private static final String INCLUDE_LIST = "transforms.outbox.table.include.list";

    @Test
    void samplesAndAuditRoundsReadNoMoreBesideManyTables() throws Exception {
        try (EmbeddedServer server = countingServer()) {
            installOn(server);
            connector.put(INCLUDE_LIST, "public.outbox,public.events_.*");
            long small = pagesPerSample();

            database.run(OTHER_TABLES.formatted(TABLES));
            long large = pagesPerSample();

            System.out.println("Pages per sample and round: " + small + ", then " + large);
            // The catalog's indexes grow from two levels to three. One scan of pg_class would exceed this.
            assertThat(large).as("%s", database.query(COSTLIEST)).isBetween(1L, small * 3 / 2);
        }
    }

    @Test
    void aSampleAndAnAuditRoundRepeatFewReads() throws Exception {
        try (EmbeddedServer server = countingServer()) {
            installOn(server);

            pagesPerSample();

            List<String> statements = database.query(COMMONEST);

            assertThat(Long.parseLong(database.one("SELECT sum(calls)" + STATEMENTS)) / SAMPLES)
                    .as("%s", statements)
                    .isLessThan(125);
        }
    }

    @Test
    void anOutboxThatIsInstalledLaterIsFoundByTheNextSample() throws Exception {
        try (PostgresReader reader = new PostgresReader(target("postgres"))) {
            assertThat(reader.read().reason()).isEmpty();

            database.apply(SqlScripts.bundled().named(PipelineNames.of("billing")));

            assertThat(reader.read().value().orElseThrow().registered()).containsKey("billing_outbox");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            public.events            ; EvEnts events
            public.EVENTS_.*         ; events_eu
            public.eventsx?          ; EvEnts events
            public.leaf              ; root
            public.none|public.root  ; root
            .*_eu                    ; events_eu
            """)
    void theIndexFindsWhatTheIncludeListMatches(String list, String tables) throws Exception {
        database.run("""
                CREATE TABLE events (payload text); CREATE TABLE "EvEnts" (payload text); CREATE TABLE events_eu (payload text);
                CREATE TABLE root (payload text) PARTITION BY LIST (payload); CREATE TABLE leaf PARTITION OF root DEFAULT""");
        connector.putAll(Map.of(INCLUDE_LIST, list, "table.include.list", list));

        try (Connection connection = database.connect()) {
            assertThat(new CatalogReader(connection).outboxTables(Pipeline.of(connector)))
                    .extracting(table -> table.id().table())
                    .containsExactlyInAnyOrder(tables.split(" ", -1));
        }
    }

    private EmbeddedServer countingServer() throws Exception {
        return EmbeddedServer.start(version.server()
                .setServerConfig("wal_level", "logical")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("shared_preload_libraries", "pg_stat_statements"));
    }

    private void installOn(EmbeddedServer server) throws Exception {
        database = TestDatabase.create(server, "large");
        database.run("CREATE EXTENSION pg_stat_statements");
        start();
    }

    /** Without the first sample, which searches the whole catalog. */
    private long pagesPerSample() throws Exception {
        database.run("ANALYZE pg_class, pg_attribute, pg_type, pg_depend");
        DatabaseTarget target = target("outbox_monitor");
        try (PostgresReader reader = new PostgresReader(target);
                UnresolvedCounts counts = new UnresolvedCounts(target, slot -> Map.of())) {
            for (int i = 0; i <= SAMPLES; i++) {
                counts.refresh(reader.read().value().orElseThrow());
                counts.await(Duration.ofMinutes(1));
                deliver(1);
                confirm("%");
                round();
                if (i == 0) {
                    database.run("SELECT pg_stat_statements_reset()");
                }
            }
        }
        return Long.parseLong(database.one("SELECT sum(shared_blks_hit + shared_blks_read)" + STATEMENTS)) / SAMPLES;
    }

    private DatabaseTarget target(String user) throws ConfigurationException {
        ConfigurationFile file = ConfigurationFile.of("test", Map.of(), Map.of("JDBC_URL", database.url(user)));
        return ConfigurationReader.read(file, Set.of()).databases().get(0);
    }
}
