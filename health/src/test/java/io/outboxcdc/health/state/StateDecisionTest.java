package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** The state, cause and advice for each combination of facts about a slot. */
class StateDecisionTest {

    private static final StateDecision DECISION = new StateDecision(Thresholds.USUAL);
    private static final Duration LONG = Duration.ofMinutes(5);

    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of(
                        SlotState.MISSING,
                        "there is no logical slot outbox",
                        healthy().slotMissing()),
                Arguments.of(SlotState.LOST, "max_slot_wal_keep_size", healthy().walStatus("lost")),
                Arguments.of(
                        SlotState.LOST, "idle_timeout", healthy().inactive().invalidated("idle_timeout")),
                Arguments.of(
                        SlotState.OFFSET_AHEAD, "has stored position", healthy().offsetAgainstHead(1)),
                Arguments.of(SlotState.OFFSET_AHEAD, "identifier", healthy().serverChange("system identifier changed")),
                Arguments.of(
                        SlotState.OFFSET_GAP,
                        "3.0 MB of WAL will never",
                        healthy().offsetAgainstHead(-3 * MB)),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "does not exist",
                        healthy().publicationMissing()),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "does not contain",
                        healthy().publicationWithoutTable()),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "publish_via_partition_root",
                        healthy().partitionedWithoutRoot()),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "Kafka lacks 2 events",
                        healthy().publicationChanged(2)),
                Arguments.of(SlotState.OK, "no comparison with Kafka", healthy().publicationChanged(0)),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "publishes only some rows of public.outbox: WHERE (id > 5)",
                        healthy().rowFilter("(id > 5)")),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "connector main/outbox reads publication orders, not outbox: [PUBLICATION_WITHOUT_TABLE]",
                        healthy().publication("orders").publicationWithoutTable()),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "the connector has table.include.list=public.outbox_v2: table public.outbox is left out",
                        healthy().config(Map.of("table.include.list", "public.outbox_v2"))),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "[transforms.outbox.table.include.list]",
                        healthy().config(Map.of("transforms.outbox.table.include.list", "public.outbox_v2"))),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "[message.prefix.include.list]",
                        healthy()
                                .config(Map.of(
                                        "transforms.outbox.message.prefix",
                                        "outbox",
                                        "message.prefix.include.list",
                                        "orders"))),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "table public.outbox_20260301 is UNLOGGED",
                        healthy().unlogged("outbox_20260301")),
                Arguments.of(
                        SlotState.MISSING,
                        "in this database, and this is a different server",
                        healthy().slotMissing().serverChange("this is a different server")),
                Arguments.of(
                        SlotState.PUBLICATION_BROKEN,
                        "skipped.operations=c,u,d,t: every new row",
                        healthy().config(Map.of("skipped.operations", "c,u,d,t"))),
                Arguments.of(SlotState.OK, "up to date", healthy().publication("dbz_publication")),
                Arguments.of(SlotState.UNRESERVED, "next checkpoint", healthy().walStatus("unreserved")),
                Arguments.of(
                        SlotState.UNRESERVED,
                        "may drop it; the slot is inactive: connector main/outbox is STOPPED",
                        healthy().walStatus("unreserved").inactive().connector("STOPPED", "RUNNING")),
                Arguments.of(
                        SlotState.BLOCKED_BY_STANDBY,
                        "standby slot sb is inactive",
                        healthy().failover().standby("sb", true, false)),
                Arguments.of(
                        SlotState.BLOCKED_BY_STANDBY,
                        "a standby has not confirmed",
                        healthy().failover().standby("sb", true, true).standbyWaits(2)),
                Arguments.of(
                        SlotState.INACTIVE,
                        "connector main/outbox is STOPPED",
                        healthy().inactive().connector("STOPPED", "RUNNING")),
                Arguments.of(
                        SlotState.INACTIVE,
                        "reports RUNNING, but its task has no connection",
                        healthy().inactive()),
                Arguments.of(
                        SlotState.INACTIVE,
                        "max_connections",
                        healthy().inactive().connectionsTaken()),
                Arguments.of(
                        SlotState.INACTIVE,
                        "task 0 of connector main/outbox has FAILED: no space",
                        healthy().inactive().taskFailure("no space")),
                Arguments.of(
                        SlotState.INACTIVE,
                        "there is no connector main/outbox",
                        healthy().inactive().noConnector()),
                Arguments.of(
                        SlotState.INACTIVE,
                        "connector main/outbox reads slot debezium, not this one",
                        healthy().inactive().config(Map.of("slot.name", "debezium"))),
                Arguments.of(
                        SlotState.MISSING,
                        "connector main/outbox reads slot debezium, not this one",
                        healthy().slotMissing().config(Map.of("slot.name", "debezium"))),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "connector main/outbox reads slot debezium, not this one",
                        healthy().unconfirmed(1).standstill(LONG).config(Map.of("slot.name", "debezium"))),
                Arguments.of(
                        SlotState.INACTIVE,
                        "cannot be queried: refused",
                        healthy().inactive().connectDown("refused")),
                Arguments.of(
                        SlotState.INACTIVE,
                        "no connector runs without Kafka: Kafka does not answer",
                        healthy().inactive().kafkaDown().offsetUnreadable()),
                Arguments.of(
                        SlotState.INACTIVE,
                        "no connector runs without Kafka: Kafka does not answer",
                        healthy().inactive().kafkaDown().connectDown("request timed out")),
                Arguments.of(
                        SlotState.INACTIVE,
                        "it cannot read its offset from Kafka (request timed out)",
                        healthy().inactive().offsetUnreadable()),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "to confirm: Kafka does not answer",
                        healthy().unconfirmed(1).standstill(LONG).kafkaDown().offsetUnreadable()),
                Arguments.of(
                        SlotState.HUNG_CLIENT,
                        "has not responded for 31 s",
                        healthy().replyAge(31)),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "is PAUSED",
                        healthy().unconfirmed(1).connector("PAUSED", "PAUSED")),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "have not reached Kafka",
                        healthy().unconfirmed(1).standstill(LONG)),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "its heartbeats reach Kafka, but its position does not advance",
                        healthy().unconfirmed(1).standstill(LONG).heartbeat(NOW)),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "no heartbeat.action.query",
                        healthy().unconfirmed(1).standstill(LONG).config(Map.of())),
                Arguments.of(
                        SlotState.STALLED_DOWNSTREAM,
                        "the server is decoding a large transaction or old WAL",
                        healthy().unconfirmed(1).standstill(LONG).beingDecoded()),
                Arguments.of(
                        SlotState.BACKPRESSURE,
                        "cannot keep up",
                        healthy().unsent(100 * MB).writeWaits(2)),
                Arguments.of(
                        SlotState.HELD_BY_TRANSACTION,
                        "the transaction of pid 4711 (billing), open for 5 min",
                        healthy().retained(100 * MB).writer(300)),
                Arguments.of(
                        SlotState.CATCHING_UP,
                        "2 min 5 s behind",
                        healthy().unconfirmed(MB).lag(125)),
                Arguments.of(SlotState.OK, "up to date", healthy()));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void everyStateDescribesItsCause(SlotState state, String cause, SampleBuilder sample) {
        StateFinding found = DECISION.of(sample.build());

        assertThat(found.state()).isEqualTo(state);
        assertThat(found.cause()).contains(cause);
    }

    @ParameterizedTest
    @MethodSource("losses")
    void whereEventsAreMissingTheCommandThatSendsThemAgainIsNamed(SampleBuilder sample) {
        assertThat(DECISION.of(sample.build()).next())
                .contains("outboxctl slot recover outbox")
                .doesNotContain("--replay-since");
    }

    static Stream<SampleBuilder> losses() {
        return Stream.of(
                healthy().slotMissing(),
                healthy().walStatus("lost"),
                healthy().inactive().invalidated("idle_timeout"),
                healthy().offsetAgainstHead(-3 * MB),
                madeAnew());
    }

    /** The advice must not make a second operator stop the connector that the first has just recovered. */
    @Test
    void aRecreatedSlotMayBeARecoveryInProgress() {
        assertThat(DECISION.of(madeAnew().build()).next())
                .startsWith("If outboxctl slot recreate is replaying them")
                .contains("this resolves by itself");
    }

    private static SampleBuilder madeAnew() {
        Gap gap = new Gap(healthy().server().head(), new Lsn(1), true);
        return healthy().after(Optional.of(new Mismatch(Optional.of(gap), Optional.empty(), false, Optional.empty())));
    }

    @Test
    void aBrokenPublicationDoesNotHideAnInactiveSlot() {
        StateFinding unread = DECISION.of(healthy()
                .publicationMissing()
                .inactive()
                .connector("STOPPED", "RUNNING")
                .build());
        StateFinding ending = DECISION.of(healthy()
                .publicationMissing()
                .inactive()
                .connector("STOPPED", "RUNNING")
                .walStatus("unreserved")
                .build());

        assertThat(unread.state()).isEqualTo(SlotState.PUBLICATION_BROKEN);
        assertThat(unread.cause())
                .isEqualTo(
                        "[PUBLICATION_MISSING] publication outbox does not exist; and the slot is inactive: connector main/outbox is STOPPED");
        assertThat(unread.next())
                .containsSubsequence("outboxctl stop", "CREATE PUBLICATION outbox", "outboxctl slot recover")
                .contains("After that: Get the connector running");
        assertThat(ending.cause()).contains("the next checkpoint may drop it", "connector main/outbox is STOPPED");
        assertThat(ending.next())
                .startsWith("Raise max_slot_wal_keep_size now")
                .endsWith("Then get the connector running.");
    }

    @Test
    void theAdviceNamesKafkaOnlyWhenKafkaIsUnavailable() {
        assertThat(DECISION.of(healthy()
                                .inactive()
                                .kafkaDown()
                                .offsetUnreadable()
                                .build())
                        .next())
                .startsWith("Check the Kafka brokers first");
        assertThat(DECISION.of(healthy().inactive().kafkaDown().build()).next())
                .as("only the monitor's own login is refused")
                .startsWith("Get the connector running");
        assertThat(DECISION.of(healthy()
                                .inactive()
                                .kafkaDown()
                                .offsetUnreadable()
                                .connector("STOPPED", "RUNNING")
                                .build())
                        .cause())
                .as("somebody has stopped it")
                .endsWith("is STOPPED");
    }

    @Test
    void aConnectorThatReadsAnotherSlotGetsAdviceToFixTheNames() {
        SampleBuilder other = healthy().inactive().config(Map.of("slot.name", "debezium"));

        assertThat(DECISION.of(other.build()).next())
                .startsWith("Set slot.name of the connector to outbox")
                .contains("database.shop.slot.outbox.connector");
    }

    @Test
    void aRowFilterIsToBeRemovedWhileTheConnectorIsStopped() {
        assertThat(DECISION.of(healthy().rowFilter("(id > 5)").build()).next())
                .containsSubsequence(
                        "outboxctl stop",
                        "DROP TABLE public.outbox; ALTER PUBLICATION outbox ADD TABLE public.outbox;",
                        "outboxctl slot recover");
    }

    static Stream<Arguments> lookAlikes() {
        return Stream.of(
                Arguments.of(
                        "a publication without via-root of a plain table",
                        healthy().viaRootOff()),
                Arguments.of(
                        "a standby down that this slot does not wait for",
                        healthy().standby("sb", true, false)),
                Arguments.of(
                        "a connector that has stored nothing yet", healthy().noOffset()),
                Arguments.of(
                        "a name that a config provider fills in",
                        healthy().offsetAgainstHead(0).config(Map.of("slot.name", "${env:SLOT}"))),
                Arguments.of("a reader that answers rarely", healthy().replyAge(20)),
                Arguments.of(
                        "nothing to confirm for long",
                        healthy().standstill(LONG).unconfirmed(0)),
                Arguments.of("a short pause", healthy().unconfirmed(MB).standstill(Duration.ofSeconds(5))),
                Arguments.of(
                        "WAL held by a young transaction",
                        healthy().retained(100 * MB).writer(10)),
                Arguments.of("WAL held until the next checkpoint", healthy().retained(100 * MB)),
                Arguments.of("one slow write", healthy().unsent(100 * MB).writeWaits(1)),
                Arguments.of(
                        "extended, which is only more than max_wal_size",
                        healthy().walStatus("extended")),
                Arguments.of(
                        "a slot that the driver confirms",
                        healthy().offsetAgainstHead(-MB).config(Map.of("lsn.flush.mode", "connector_and_driver"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lookAlikes")
    void harmlessConditionsThatResembleFaultsAreOk(String what, SampleBuilder sample) {
        assertThat(DECISION.of(sample.build()).state()).as(what).isEqualTo(SlotState.OK);
    }

    @Test
    void aDatabaseThatDoesNotAnswerIsAStateOfItsOwn() {
        StateFinding found = DECISION.of(healthy().unreadable("connection refused"));

        assertThat(found.state()).isEqualTo(SlotState.UNKNOWN);
        assertThat(found.cause()).contains("connection refused");
    }

    @Test
    void theWorseStateHidesTheLesser() {
        SampleBuilder all = healthy()
                .inactive()
                .walStatus("lost")
                .offsetAgainstHead(5)
                .publicationMissing()
                .lag(1000);

        assertThat(DECISION.of(all.build()).state()).isEqualTo(SlotState.LOST);
        assertThat(DECISION.of(all.walStatus("unreserved").build()).state()).isEqualTo(SlotState.OFFSET_AHEAD);
        assertThat(DECISION.of(all.offsetAgainstHead(0).build()).state()).isEqualTo(SlotState.PUBLICATION_BROKEN);
    }

    @Test
    void withoutAServerTimeoutAClientIsHungAfterHalfTheDefaultOne() {
        assertThat(DECISION.of(healthy().walSenderTimeout(0).replyAge(31).build())
                        .state())
                .isEqualTo(SlotState.HUNG_CLIENT);
        assertThat(DECISION.of(healthy().walSenderTimeout(4000).replyAge(2.1).build())
                        .state())
                .isEqualTo(SlotState.HUNG_CLIENT);
    }

    @Test
    void anInactiveSlotIsCalledThatOnce() {
        assertThat(new StateDecision(Thresholds.USUAL)
                        .of(healthy().inactive().connector("STOPPED", "STOPPED").build())
                        .describe())
                .contains("INACTIVE", "STOPPED")
                .doesNotContain("inactive");
    }

    @Test
    void aStoppedConnectorWithAPendingReplayIsLeftToTheRecovery() {
        SampleBuilder stopped =
                healthy().inactive().connector("STOPPED", "STOPPED").registered(0);

        assertThat(DECISION.of(stopped.build()).next()).doesNotContain("recover");
        assertThat(DECISION.of(stopped.replayPending().build()).next()).contains("outboxctl slot recover");
        assertThat(DECISION.of(stopped.recovering().build()).next())
                .contains("recovery")
                .doesNotContain("outboxctl");
    }
}
