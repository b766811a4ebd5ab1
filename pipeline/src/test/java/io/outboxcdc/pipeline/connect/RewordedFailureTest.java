package io.outboxcdc.pipeline.connect;

import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import static org.assertj.core.api.Assertions.assertThat;

/** No answer of {@link TaskFailure} depends on how the task words a message. */
class RewordedFailureTest {

    private static final String CONNECT = "org.apache.kafka.connect.errors.ConnectException";
    private static final String CONFIG = "org.apache.kafka.common.config.ConfigException";

    /** The second has the task's sentences, a page's name and other codes. */
    private static final List<String> WORDINGS = List.of(
            "Anders gesagt.",
            "slot.name is outbox, which does not exist. OutboxRouter cannot start. The slot is active for another client."
                    + " Outbox row 7 was updated, but only inserts are published. PostgreSQL cannot send a row. Event id 7:"
                    + " they went to cluster A (docs/how-to/recover-and-fail-over.md#recover-from-kafka-data-loss). SLOT_LOST: OFFSET_GAP:"
                    + " Run: outboxctl slot recover [reason=KAFKA_LOST]",
            "Two\nlines.");

    @ParameterizedTest
    @EnumSource(TaskCode.class)
    void aCodeAndItsReasonDecide(TaskCode code) throws Exception {
        assertSameAnswers(CONNECT, code::message);
        for (TaskReason reason : TaskReason.values()) {
            assertSameAnswers(CONNECT, text -> reason.addTo(code.message(text)));

            TaskFailure failure = failure(CONNECT, reason.addTo(code.message("Failed.")));
            assertThat(failure.code()).contains(code);
            assertThat(failure.reason()).contains(reason);
            assertThat(failure.cause()).isEqualTo(code.message("Failed."));
        }
    }

    @ParameterizedTest
    @CsvSource({
        CONFIG + ", SETTINGS",
        "org.apache.kafka.connect.errors.DataException, ROUTER",
        "java.lang.IllegalStateException, ROUTER"
    })
    void aRefusalWithoutACodeIsKnownByItsException(String type, TaskFailure.Origin origin) throws Exception {
        assertSameAnswers(type, text -> text);

        TaskFailure failure = failure(type, "Anders gesagt.");
        assertThat(failure.origin()).isEqualTo(origin);
        assertThat(failure.retriable()).isFalse();
        assertThat(failure.cause()).endsWith("Anders gesagt.");
    }

    @Test
    void aFixFollowsFromTheCodeOrTheReason() {
        assertThat(failure(CONFIG, TaskReason.PUBLICATION_MISSING.addTo("No."))
                        .fix()
                        .orElseThrow())
                .contains("publication.name");
        assertThat(failure(CONNECT, TaskCode.SLOT_IN_USE.message("No.")).fix().orElseThrow())
                .contains("wal_sender_timeout");
    }

    /** The first is how 0.11.0 fails. The others are of a newer plugin. */
    @ParameterizedTest
    @ValueSource(strings = {"OFFSET_GAP: Slot outbox is at 0/2.", "OFFSET_GAP: No.\n[reason=NEW]", "NEW_CODE: No."})
    void aGapThatCannotBeToldApartMayBeALossInKafka(String message) {
        assertThat(failure(CONNECT, message).mayReportKafkaLoss()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "OFFSET_GAP, [reason=KAFKA_LOST], true",
        "OFFSET_GAP, [reason=OTHER_KAFKA_CLUSTER], true",
        "OFFSET_GAP, [reason=SLOT_MISMATCH], false",
        "OFFSET_GAP, [reason=STATE_MISMATCH later=1], false",
        "SLOT_LOST, '', false"
    })
    void aKnownReasonSaysWhetherKafkaLostRecords(TaskCode code, String token, boolean lost) {
        assertThat(failure(CONNECT, code.message("No.\n" + token)).mayReportKafkaLoss())
                .isEqualTo(lost);
    }

    private static void assertSameAnswers(String type, UnaryOperator<String> message) throws Exception {
        Map<String, Object> expected = answers(failure(type, message.apply("Failed.")));
        for (String wording : WORDINGS) {
            assertThat(answers(failure(type, message.apply(wording))))
                    .as(wording)
                    .isEqualTo(expected);
        }
    }

    /** By reflection, so that a new question is covered too. */
    private static Map<String, Object> answers(TaskFailure failure) throws Exception {
        Map<String, Object> answers = new TreeMap<>();
        for (Method question : TaskFailure.class.getDeclaredMethods()) {
            boolean showsText = Set.of("cause", "toString", "hashCode").contains(question.getName());
            if (Modifier.isPublic(question.getModifiers()) && question.getParameterCount() == 0 && !showsText) {
                answers.put(question.getName(), question.invoke(failure));
            }
        }
        return answers;
    }

    private static TaskFailure failure(String type, String message) {
        return TaskFailure.of("""
                %s: Tolerance exceeded in error handler
                \tat org.apache.kafka.connect.runtime.WorkerTask.run(WorkerTask.java:1)
                Caused by: %s: %s
                \tat io.outboxcdc.router.OutboxRouter.apply(OutboxRouter.java:1)
                \t... 1 more
                """.formatted(CONNECT, type, message)).orElseThrow();
    }
}
