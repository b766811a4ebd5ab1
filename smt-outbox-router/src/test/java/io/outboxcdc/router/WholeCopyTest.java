package io.outboxcdc.router;

import io.outboxcdc.router.internal.link.Routed;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

/** By default, the router returns a dead letter only if that or a kept row has the whole event. */
class WholeCopyTest {

    private static final String LARGE = "x".repeat(1_500_000);
    private static final String LETTERS = "outbox.dead-letter";
    private static final Schema DROPPED =
            SchemaBuilder.string().name(Column.DROPPED_TYPE).optional().build();

    static List<Named<OutboxRow>> incomplete() {
        return List.of(
                named("payload", aRow().with("payload", LARGE)),
                named("key", aRow().with("aggregate_id", LARGE)),
                named("escaped", aRow().with("aggregate_type", "a/b").with("payload", "\"".repeat(600_000))),
                named("dropped type", aRow().with("payload", DROPPED, null)),
                named(
                        "column named like the marker",
                        aRow().with("payload", LARGE).with("payload_omitted_bytes", Schema.INT32_SCHEMA, 0)));
    }

    static List<Named<OutboxRow>> whole() {
        return List.of(
                named("large", aRow().with("aggregate_type", "a/b").with("payload", "x".repeat(990_000))),
                named("no payload", aRow().with("payload", null)),
                named("dropped type as text", aRow().with("payload", DROPPED, "{}")));
    }

    @AfterEach
    void unbind() {
        TaskThread.unbind();
    }

    @ParameterizedTest
    @MethodSource("incomplete")
    void anIncompleteDeadLetterFailsATaskThatKeepsNoRows(OutboxRow row) {
        assertFails(row);
    }

    @ParameterizedTest
    @EnumSource(names = "KEPT", mode = EnumSource.Mode.EXCLUDE)
    void aFailedAttemptToKeepTheRowFailsTheTask(RowProtection result) {
        answer(result);

        assertFails(aRow().with("payload", LARGE));
    }

    @ParameterizedTest
    @MethodSource("incomplete")
    void anIncompleteDeadLetterIsSentOnceItsRowIsKept(OutboxRow row) {
        answer(RowProtection.KEPT);

        assertThat(route(row).topic()).isEqualTo(LETTERS);
    }

    @ParameterizedTest
    @MethodSource("whole")
    void aWholeDeadLetterNeedsNoRow(OutboxRow row) {
        assertThat(route(row).topic()).isEqualTo(LETTERS);
    }

    private static void assertFails(OutboxRow row) {
        assertThatThrownBy(() -> route(row))
                .isInstanceOf(ConnectException.class)
                .hasMessageStartingWith("DEAD_LETTER_INCOMPLETE:")
                .hasMessageContaining(OutboxRow.ID)
                .hasMessageNotContaining("xxx");
    }

    private static SourceRecord route(OutboxRow row) {
        try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
            router.configure(Map.of("on.invalid.event", "dead-letter"));
            return Objects.requireNonNull(router.apply(row.record()));
        }
    }

    private static void answer(RowProtection result) {
        TaskThread.bind(new TaskLink() {
            @Override
            public Routed route(ConnectRecord<?> change, Function<ConnectRecord<?>, Routed> router) {
                Routed routed = router.apply(change);
                routed.letter().ifPresent(letter -> letter.enforce(result));
                return routed;
            }
        });
    }
}
