package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The connector publishes the rows of a lost slot from a recovery list, once each and in order. */
@Tag("full")
class ListRecoveryIT extends OperatedPipeline {

    @ParameterizedTest
    @EnumSource(Layout.class)
    void theOwnersRoleRecoversEachLayoutBesideWriters(Layout layout) throws Exception {
        String name = layout.name().toLowerCase(Locale.ROOT);
        try (Outage outage = new Outage(pipeline.stack(), name, layout, Map.of())) {
            outage.database.execute(
                    "CREATE ROLE " + name
                            + " LOGIN REPLICATION PASSWORD 'secret' IN ROLE outbox_owner; ALTER TABLE outbox OWNER TO outbox_owner");
            PostgresAddress server = outage.pipeline.address;
            String login = new PostgresAddress(server.host(), server.port(), name, name, "secret").jdbcUrl();
            outage.events.keepWriting(200);

            for (Shard shard : outage.pipeline.shards) {
                CommandResult result = outage.pipeline
                        .run(
                                "slot recover --jdbc-url=" + login
                                        + (layout == Layout.OWN_TABLE ? " --accept-loss" : ""),
                                shard.connector(name),
                                Optional.empty())
                        .expect(0);
                assertThat(result.json().path("method").asText())
                        .as(result.text())
                        .isEqualTo("list");
            }

            outage.events.assertAllArriveOnce();
            assertThat(outage.database.number("SELECT count(*) FROM outbox_recovery_page"))
                    .isZero();
        }
    }

    @Test
    void aRerunAfterEachInterruptionStillListsTheRows() throws Exception {
        try (Outage outage = outage("interrupted")) {
            outage.events.keepWriting(100);
            for (String step : List.of("Listing", "Recreating", "Completing", "Replacing")) {
                outage.interruptAt(step);
                assertThat(outage.retentionWaits()).isTrue();
            }

            assertThat(outage.recover()).isEqualTo("list");
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    @Tag("ci")
    void aSecondLossLeavesOnlyTheRestOfTheList() throws Exception {
        try (Outage outage = outage("lost_twice")) {
            outage.recoverUpToGate();
            assertThat(outage.retentionWaits()).isTrue();
            outage.events.write(30);
            outage.loseSlots();
            outage.openGate();

            assertThat(outage.pipeline.run("slot recover").expect(0).number("/replayed"))
                    .isEqualTo(Outage.BACKLOG - Outage.BEFORE_GATE + 30);
            outage.events.assertAllArriveOnce();
            assertThat(outage.retentionWaits()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"SHIPPED, list", "OWN_TABLE, reinsert"})
    void aTaskWithoutItsOffsetDoesNotSkipTheList(Layout layout, String method) throws Exception {
        String name = "no_offset_" + layout.name().toLowerCase(Locale.ROOT);
        try (Outage outage = new Outage(pipeline.stack(), name, layout, Map.of())) {
            outage.interruptAt("Resuming");
            outage.events.write(30);

            outage.connect.deleteOffsets(name);
            outage.connect.resume(name);

            outage.awaitFailure("OFFSET_GAP");
            // The slot of a team's own table is kept, because it may hold rows that were deleted since.
            assertThat(outage.recover()).isEqualTo(method);
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void aListThatDebeziumsClassSkipsStaysPending() throws Exception {
        try (Outage outage = outage("skipped")) {
            outage.interruptAt("Resuming");
            Shard shard = outage.pipeline.shards.get(0);
            outage.pipeline.deploy(shard, ConnectorVariant.debeziumsClass(Map.of()));
            outage.connect.resume("skipped");
            outage.pipeline.awaitConfirmed(shard);

            assertThat(outage.retentionWaits()).isTrue();
            assertThat(outage.recover()).isEqualTo("reinsert");
            outage.events.assertAllArriveOnce();
            assertThat(outage.retentionWaits()).isFalse();
        }
    }

    @Test
    void aRewrittenTableKeepsItsListAndADeletedRowIsNoticed() throws Exception {
        try (Outage outage = outage("rewritten")) {
            UUID deleted = outage.database.insert(OutboxRow.of("order"));
            outage.recoverUpToGate();
            outage.database.execute(
                    "DELETE FROM outbox WHERE id = '" + deleted + "'; CLUSTER outbox USING outbox_pkey");
            outage.openGate();

            outage.events.assertAllArriveOnce();
            assertThat(outage.database.text("SELECT owes_events FROM outbox_slot"))
                    .isEqualTo("t");
        }
    }

    @Test
    void onlyReplicationRolesReadAListAndAnUnreadableOneIsReinserted() throws Exception {
        try (Outage outage = outage("unreadable")) {
            outage.interruptAt("Resuming");
            for (String call : List.of("rows(list_id, 0, 1, 1)", "end(list_id)")) {
                assertThatThrownBy(() -> outage.database.execute(
                                "SET SESSION AUTHORIZATION outbox_monitor; SELECT outbox_recovery_" + call
                                        + " FROM outbox_recovery"))
                        .hasFieldOrPropertyWithValue("SQLState", "42501")
                        .hasMessageContaining("REPLICATION");
            }
            outage.database.execute("REVOKE ALL ON FUNCTION outbox_recovery_rows FROM PUBLIC");
            outage.connect.resume("unreadable");

            outage.awaitFailure("LIST_UNREADABLE");
            assertThat(outage.recover()).isEqualTo("reinsert");
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void statusShowsTheProgress() throws Exception {
        try (Outage outage = outage("progress")) {
            outage.recoverUpToGate();

            Map<String, String> environment =
                    TestStacks.environment(pipeline.stack(), outage.pipeline.address.jdbcUrl());
            CommandResult status = Outboxctl.startWith(environment, "status", "--connector=progress", "--output=json")
                    .expect(3, SOON);
            CommandResult text = Outboxctl.startWith(environment, "status", "--connector=progress")
                    .expect(3, SOON);
            outage.openGate();

            assertThat(text.output()).containsPattern("Lag .*recovery");
            JsonNode report = status.json();
            assertThat(report.findPath("recovery_published").asInt())
                    .as(status.output())
                    .isEqualTo(Outage.BEFORE_GATE);
            assertThat(report.findPath("recovery_events").asInt()).isEqualTo(Outage.BACKLOG);
        }
    }

    private static Outage outage(String name) throws Exception {
        return new Outage(pipeline.stack(), name, Layout.SHIPPED, Map.of());
    }
}
