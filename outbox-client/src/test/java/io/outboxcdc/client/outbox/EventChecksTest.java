package io.outboxcdc.client.outbox;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.math.BigDecimal;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The writer rejects an event that would become a dead letter, so that the caller sees the mistake. */
class EventChecksTest {

    private static final PropagatedHeaders NO_TRACE = new PropagatedHeaders(TraceContext.NONE, 1_000);
    private static final OutboxEvent GOOD = OutboxEvent.of("order", "42").withPayloadText("{}");

    static Stream<Arguments> refused() {
        return Stream.of(
                Arguments.of("", "is not valid in a topic name", GOOD.aggregateId()),
                Arguments.of(".", "is not valid in a topic name", "42"),
                Arguments.of("..", "is not valid in a topic name", "42"),
                Arguments.of("Order Item", "is not valid in a topic name", "42"),
                Arguments.of("a/b", "is not valid in a topic name", "42"),
                Arguments.of("Größe", "is not valid in a topic name", "42"),
                Arguments.of("x\ny", "is not valid in a topic name", "42"),
                Arguments.of("x".repeat(237), "has 237 characters", "42"),
                Arguments.of("order", "the aggregate id is blank", ""),
                Arguments.of("order", "the aggregate id is blank", " \t\n"),
                Arguments.of("order", "U+0000", "4\u00002"),
                Arguments.of("order", "an unpaired surrogate", "4\ud83d"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void eventsThatTheRouterWouldDeadLetterAreRefused(String type, String problem, String id) {
        assertProblem(OutboxEvent.of(type, id).withPayloadText("{}"), problem);
    }

    @Test
    void legalTypesAndIdsAreTaken() {
        List.of("a.B-c_9", "...", "x".repeat(236))
                .forEach(type -> assertThat(rows(OutboxEvent.of(type, " 7 "))).hasSize(1));
    }

    static Stream<Arguments> refusedHeaders() {
        return Stream.of(
                Arguments.of("", "x", "has no name"),
                Arguments.of("ID", "x", "reserved"),
                Arguments.of("eventType", "x", "reserved"),
                Arguments.of("Outbox.x", "x", "reserved"),
                Arguments.of("__debezium.x", "x", "reserved"),
                Arguments.of("list", List.of(1), "use text, a finite number or a boolean"),
                Arguments.of("n", Double.NaN, "finite"),
                Arguments.of("n", Float.POSITIVE_INFINITY, "finite"),
                Arguments.of("t", "a\u0000", "U+0000"),
                Arguments.of("a\udc00", "x", "an unpaired surrogate"));
    }

    @ParameterizedTest
    @MethodSource("refusedHeaders")
    void headersThatWouldNotArriveAreRefused(String name, Object value, String problem) {
        assertProblem(GOOD.withHeader(name, value), problem);
    }

    @Test
    void aHugeDecimalIsANumberToo() {
        assertThat(rows(GOOD.withHeader("n", new BigDecimal("1e400")))).hasSize(1);
    }

    @Test
    void anEventThatMakesTooLargeARecordIsRefused() {
        String text = "\"" + "x".repeat(999_900) + "\"";

        assertThat(rows(GOOD.withPayloadText(text))).hasSize(1);
        assertProblem(
                GOOD.withPayloadText(text).withHeader("h", "y".repeat(200)),
                "about 1000163 bytes, but the record limit is 1000000");
        assertProblem(GOOD.withPayloadBytes(new byte[1_000_000]), "store the content elsewhere");
    }

    @Test
    void allProblemsAreReportedTogetherWithoutPayloads() {
        OutboxEvent bad = OutboxEvent.of("no topic", " ")
                .withPayloadText("secret\u0000")
                .withEventType(" ")
                .withHeader("id", "secret");

        assertThatThrownBy(() -> rows(GOOD, bad))
                .isInstanceOfSatisfying(
                        InvalidEventException.class,
                        e -> assertThat(e.problems())
                                .hasSize(5)
                                .allMatch(problem -> problem.startsWith("Event 2 of aggregate no topic ' ': ")))
                .hasMessageNotContaining("secret");
        assertThat(bad.toString()).doesNotContain("secret");
    }

    /** A null must cause neither a bare NullPointerException nor an unintended tombstone. */
    @Test
    @SuppressWarnings("NullAway") // what callers without a null checker do
    void allThatIsNullIsNamedAtOnce() {
        OutboxEvent bad = OutboxEvent.of(null, null)
                .withId(null)
                .withEventType(null)
                .withPayloadText(null)
                .withHeader("tenant", null)
                .withHeader(null, "acme");

        assertThatThrownBy(() -> rows(bad))
                .isInstanceOfSatisfying(
                        InvalidEventException.class,
                        e -> assertThat(e.problems())
                                .hasSize(7)
                                .allMatch(problem -> problem.startsWith("Event of aggregate null 'null': ")))
                .hasMessageContaining("the id is null")
                .hasMessageContaining("the aggregate type is null")
                .hasMessageContaining("the aggregate id is null")
                .hasMessageContaining("the event type is null")
                .hasMessageContaining("the payload is null")
                .hasMessageContaining("the header 'tenant' is null")
                .hasMessageContaining("a header has no name");
        assertProblem(GOOD.withPayload(null), "withPayloadText(\"null\") for JSON null");
        assertProblem(GOOD.withPayloadBytes(null), "omit it for a tombstone");
        assertThat(rows(GOOD.withPayloadText("null"))).hasSize(1);
    }

    @Test
    void anObjectThatIsNotJsonIsRefusedByItsClass() {
        JsonWriter broken = object -> {
            throw new java.io.IOException("secret");
        };

        assertThatThrownBy(() -> new EventRows(UUID::randomUUID, NO_TRACE, broken, new EventChecks(1_000))
                        .of(List.of(GOOD.withPayload(List.of(1))), text -> true))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("could not be written as JSON")
                .hasMessageNotContaining("secret");
    }

    private static void assertProblem(OutboxEvent event, String problem) {
        assertThatThrownBy(() -> rows(event))
                .isInstanceOf(InvalidEventException.class)
                .hasMessageContaining(problem);
    }

    private static List<OutboxRow> rows(OutboxEvent... events) {
        return new EventRows(UUID::randomUUID, NO_TRACE, Object::toString, new EventChecks(1_000_000))
                .of(List.of(events), text -> true);
    }
}
