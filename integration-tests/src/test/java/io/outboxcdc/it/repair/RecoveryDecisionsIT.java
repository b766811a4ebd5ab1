package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Which absent rows a recovery replays, and what it tries before it stops the connector. Results are read from Kafka. */
@Tag("full")
class RecoveryDecisionsIT extends OperatedPipeline {
    @Test
    void anEmptiedDeadLetterTopicExcusesOnlyItsOwnEvents() throws Exception {
        try (RoutinePipeline routine = startUnaudited("emptied")) {
            List<String> events = routine.deliver("order", 100, "0");
            String rejected = Sql.text(
                    routine.own.database,
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('large', 'a', to_jsonb(repeat('x', 5000))) RETURNING id");
            routine.deliver("invoice", 1, "0");
            routine.kafka.purge(routine.letters());
            routine.restartConnector();
            routine.kafka.delete(routine.topic("order"));

            routine.own.run("find " + rejected).expect(4);
            routine.own.run("find " + events.get(0)).expect(3);
            routine.own.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox WHERE aggregate_type = 'large'"));

            assertThat(routine.own.run("slot recover").expect(0).number("/replayed"))
                    .isEqualTo(100);
            assertThat(routine.kafka.ids(routine.topic("order"))).containsExactlyInAnyOrderElementsOf(events);
        }
    }

    @Test
    void rowsThatMayBeLostAreUndecidedUntilTheOperatorChooses() throws Exception {
        try (RoutinePipeline routine = startUnaudited("undecided")) {
            List<String> events = routine.deliver("order", 10, "0");
            routine.kafka.purge(routine.topic("order"));

            assertThat(routine.own.run("slot recover --full").expect(4).number("/possibly_removed"))
                    .isEqualTo(10);
            routine.own.run("slot recover --removed-records=skip").expect(0);
            assertThat(routine.kafka.ids(routine.topic("order"))).isEmpty();

            routine.own.run("slot recover --removed-records=replay").expect(0);
            assertThat(routine.kafka.ids(routine.topic("order"))).containsExactlyInAnyOrderElementsOf(events);
        }
    }

    @Test
    void expiredRowsOfARunningPipelineNeedADecisionOnlyWithoutTheOffsetsProof() throws Exception {
        try (RoutinePipeline routine = startUnaudited("expired")) {
            routine.deliver("order", 10, "0");
            routine.kafka.purge(routine.topic("order"));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> routine.own.run("slot recover").expect(0));
            assertThat(routine.kafka.ids(routine.topic("order"))).isEmpty();

            routine.own.execute("ALTER PUBLICATION expired SET (publish = 'insert')");
            routine.own.run("slot recover").expect(4);
        }
    }

    @Test
    void olderFindingsStayOpenAndDoNotBlockTheService() throws Exception {
        try (RoutinePipeline routine = start("older")) {
            List<String> unverified = routine.deliver("order", 20, "0");
            routine.reroute("moved");
            routine.audit();
            routine.audit();
            List<String> overtaken = routine.skip("order", 1);
            List<String> expected = new ArrayList<>(routine.deliver("order", 5, "0"));
            routine.audit();
            dropSlot(routine);
            expected.addAll(routine.write("order", 5, "0"));

            recoverUnattended(routine);

            routine.audit();
            assertThat(routine.kafka.ids(routine.topic("order"))).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(routine.findings("unverified")).hasSameElementsAs(unverified);
            assertThat(routine.findings("missing")).isEqualTo(overtaken);
        }
    }

    @Test
    void retiredTopicsStayRetired() throws Exception {
        try (RoutinePipeline routine = start("retired")) {
            routine.deliver("accepted", 100, "0");
            routine.deliver("emptied", 10, "0");
            List<String> expected = new ArrayList<>(routine.deliver("order", 1, "0"));
            routine.audit();
            routine.kafka.purge(routine.topic("emptied"));
            routine.restartConnector();
            routine.audit();
            routine.kafka.delete(routine.topic("accepted"));
            routine.kafka.delete(routine.topic("emptied"));
            routine.audit();
            assertThat(routine.own.run("audit accept --missing").expect(0).number("/accepted"))
                    .isEqualTo(100);

            routine.own.run("verify").expect(0);
            assertThat(routine.own.run("slot recover").expect(0).number("/replayed"))
                    .isZero();
            dropSlot(routine);
            expected.addAll(routine.write("order", 3, "0"));
            assertThat(routine.own
                            .run("slot recover --dry-run --removed-records=replay")
                            .number("/planned"))
                    .isEqualTo(13);
            recoverUnattended(routine);

            routine.audit();
            assertThat(routine.kafka.ids(routine.topic("order"))).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(routine.kafka.ids(routine.topic("accepted"))).isEmpty();
            assertThat(routine.kafka.ids(routine.topic("emptied"))).isEmpty();
            assertThat(routine.findings("missing")).isEmpty();
        }
    }

    @Test
    void aConnectorWithTheDefaultSnapshotModeIsRecoveredWithoutASnapshot() throws Exception {
        try (RoutinePipeline routine = start("switched")) {
            List<String> expected = new ArrayList<>(routine.deliver("order", 5, "0"));
            routine.own.execute("GRANT SELECT ON outbox TO outbox_cdc");
            routine.reconfigure("snapshot.mode", "initial");
            dropSlot(routine);
            expected.addAll(routine.write("order", 5, "0"));

            routine.own.run("slot recover").expect(0);

            assertThat(routine.kafka.ids(routine.topic("order"))).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void aLoginThatWouldFailLaterLeavesTheConnectorRunning() throws Exception {
        try (RoutinePipeline routine = start("limited")) {
            List<String> lost = routine.skip("order", 1);
            routine.audit();
            routine.own.execute("CREATE ROLE limited LOGIN PASSWORD 'limited' CONNECTION LIMIT 1 IN ROLE outbox_owner");
            routine.own.execute(
                    "REVOKE CONNECT ON DATABASE limited FROM PUBLIC, outbox_cdc; GRANT CONNECT ON DATABASE limited TO limited");
            Map<String, String> environment = TestStacks.environment(
                    pipeline.stack(), TestStacks.jdbcUrl(routine.own.address) + "?user=limited&password=limited");
            String[] recover = {"slot", "recover", "--connector=limited", "--yes"};

            assertThat(Outboxctl.startWith(environment, recover).expect(1, SOON).errors())
                    .contains("CONNECTION LIMIT", "REPLICATION", "database.");
            routine.deliver("invoice", 1, "0");

            routine.own.execute(
                    "ALTER ROLE limited REPLICATION CONNECTION LIMIT -1; GRANT CONNECT ON DATABASE limited TO PUBLIC");
            Outboxctl.startWith(environment, recover).expect(0, SOON);
            assertThat(routine.kafka.ids(routine.topic("order"))).isEqualTo(lost);
        }
    }

    @Test
    void rowsThatThePublicationExcludesAreReplayedOnlyOnceItsFilterIsCorrected() throws Exception {
        try (RoutinePipeline routine = start("excluded")) {
            routine.acceptedFilters = filter -> true;
            routine.own.execute(
                    "ALTER PUBLICATION excluded SET TABLE outbox WHERE (aggregate_type NOT LIKE 'int%' AND aggregate_id <> 'what?' AND NOT payload::jsonb ?? 'skip')");
            List<String> excluded = routine.write("internal", 4, "0");
            routine.deliver("order", 2, "0");
            routine.audit();
            assertThat(routine.findings("missing")).isEmpty();
            routine.own.run("verify").expect(0);
            CommandResult found = routine.own.run("find " + excluded.get(0));
            assertThat(found.json().path("status").asText()).isEqualTo("filtered");
            assertThat(routine.own.run("replay --aggregate-type=internal").number("/replayed"))
                    .isZero();
            dropSlot(routine);
            routine.write("order", 3, "0");
            assertThat(routine.own.run("slot recover").expect(0).number("/replayed"))
                    .isEqualTo(3);
            routine.audit();

            routine.own.execute("ALTER PUBLICATION excluded SET TABLE outbox");
            routine.own.run("slot recover").expect(0);

            assertThat(routine.kafka.ids(routine.topic("internal"))).containsExactlyInAnyOrderElementsOf(excluded);
            assertThat(routine.kafka.ids(routine.topic("order"))).hasSize(5);
        }
    }

    @Test
    void theRowsOfAFilterThatWasNotAcceptedAreMissing() throws Exception {
        try (RoutinePipeline routine = start("mistaken")) {
            routine.own.execute("ALTER PUBLICATION mistaken SET TABLE outbox WHERE (aggregate_type <> 'order')");
            List<String> dropped = routine.write("order", 4, "0");

            routine.audit();

            assertThat(routine.findings("missing")).hasSameElementsAs(dropped);
            routine.own.run("verify").expect(3);
        }
    }

    private static RoutinePipeline start(String name) throws Exception {
        return new RoutinePipeline(pipeline.stack(), name, Layout.SHIPPED);
    }

    private static RoutinePipeline startUnaudited(String name) throws Exception {
        RoutinePipeline routine = start(name);
        routine.own.execute("DELETE FROM outbox_audit_mark; DELETE FROM outbox_audit_state");
        return routine;
    }

    private static void dropSlot(RoutinePipeline routine) throws SQLException {
        routine.own.stop(routine.own.shards.get(0));
        routine.own.execute("SELECT pg_drop_replication_slot(?)", routine.own.name);
    }

    private static void recoverUnattended(RoutinePipeline routine) throws Exception {
        pipeline.stack().connect().resume(routine.own.name);
        Outboxctl service = Outboxctl.spawn(
                TestStacks.environment(pipeline.stack(), routine.own.address.jdbcUrl()),
                "slot",
                "recover",
                "--watch",
                "--interval=500ms",
                "--connector=" + routine.own.name);
        try {
            service.awaitLine("RECOVERED", SOON);
        } finally {
            service.kill();
        }
    }
}
