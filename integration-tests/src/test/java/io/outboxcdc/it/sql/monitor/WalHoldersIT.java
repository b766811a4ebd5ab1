package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Attributes retained WAL to the archiver, a standby or another slot instead of the connector. */
class WalHoldersIT {

    private static final int SEGMENTS = 5;

    @RegisterExtension
    final Databases databases = new Databases();

    @Test
    void anArchiverThatFailsIsNamedAsTheHolder() throws Exception {
        TestDatabase database = databases.create(
                PostgresVersion.PG17, Map.of("wal_level", "logical", "archive_mode", "on", "archive_command", "false"));
        database.apply();
        writeAndConfirm(database);

        Holder archiver = firstHolder(database, Holder.Kind.ARCHIVER);

        assertThat(archiver.describe()).startsWith("the archiver (").endsWith(", failing)");
    }

    @Test
    void aStandbyThatIsUnavailableIsNamedAsTheHolder() throws Exception {
        TestDatabase database = databases.create(PostgresVersion.PG17);
        database.apply();
        database.run("SELECT pg_create_physical_replication_slot('berlin', true)");
        writeAndConfirm(database);

        Holder standby = firstHolder(database, Holder.Kind.PHYSICAL_SLOT);

        assertThat(standby.describe()).startsWith("physical slot berlin (").endsWith(", inactive)");
    }

    @Test
    void theWatchedSlotIsDistinguishedFromOtherWalHolders() throws Exception {
        TestDatabase database = databases.create(PostgresVersion.PG17);
        database.apply();
        database.run("SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')");
        DatabaseTarget target = target(database);
        try (Sources sources = new Sources(List.of(target), List.of())) {
            HealthSample healthSample = new Sampler(
                            Clock.systemUTC(), sources, List.of(target), Thresholds.USUAL, Duration.ofSeconds(5))
                    .sample();

            assertThat(healthSample.otherHolders(healthSample.databases().get(0)))
                    .extracting(Holder::name)
                    .contains("forgotten")
                    .doesNotContain("outbox");
        }
    }

    /** Some segments, all of which the outbox's slot lets go. */
    private static void writeAndConfirm(TestDatabase database) throws SQLException {
        for (int segment = 0; segment < SEGMENTS; segment++) {
            database.run("SELECT pg_logical_emit_message(true, 'x', 'x')", "SELECT pg_switch_wal()");
        }
        database.run("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
    }

    private static DatabaseTarget target(TestDatabase database) {
        ExpectedSlot slot = TestMonitors.shippedSlot("test", false);
        return TestMonitors.target("test", database.url("outbox_monitor"), "outbox_monitor", List.of(slot), List.of());
    }

    /** The one that holds most, when it is of this kind and holds all of the segments, of the first one perhaps a part. */
    private static Holder firstHolder(TestDatabase database, Holder.Kind kind) {
        try (PostgresReader reader = new PostgresReader(target(database))) {
            return await().atMost(Duration.ofMinutes(3))
                    .until(() -> reader.read().value().orElseThrow(), facts -> {
                        Holder first = facts.holders().get(0);
                        return first.kind() == kind
                                && first.retainedBytes()
                                        >= (SEGMENTS - 1) * facts.settings().walSegmentBytes();
                    })
                    .holders()
                    .get(0);
        }
    }
}
