package io.outboxcdc.pipeline.connect;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class TaskFailureTest {

    private static final String PLUGIN_FRAME = "\n\tat io.outboxcdc.router.OutboxRouter.apply(OutboxRouter.java:1)\n";
    private static final String FRAME = "\n\tat org.example.Some.method(Some.java:1)\n";

    @Test
    void aTopicThatCannotBeCreatedSaysWhatToDo() {
        TaskFailure failure = TaskFailure.of(
                        "org.apache.kafka.connect.errors.ConnectException: Error while attempting to"
                                + " create/find topic(s) 'outbox.event.pay_ment'" + FRAME
                                + "\nCaused by: org.apache.kafka.common.errors.InvalidTopicException: Topic 'outbox.event.pay_ment'"
                                + " collides with existing topic: outbox.event.pay.ment" + FRAME)
                .orElseThrow();

        assertThat(failure.retriable()).isFalse();
        assertThat(failure.cause()).contains("pay.ment", "route.topic.allow.list");
    }

    @Test
    void theCauseOfASuppressedExceptionIsNotTheRootCause() {
        String trace = "java.net.UnknownHostException: db\n\tSuppressed: a.B\n\tCaused by: java.io.IOException: closed";

        assertThat(cause(trace)).isEqualTo("UnknownHostException: db");
        assertThat(TaskFailure.of(trace).flatMap(TaskFailure::fix).orElseThrow())
                .contains("database.hostname");
    }

    @Test
    void aTopicCreationDuringABrokerRestartIsRetried() {
        TaskFailure failure = TaskFailure.of(
                        "org.apache.kafka.connect.errors.ConnectException: Unable to create topic(s) 'outbox.event.t0'"
                                + FRAME
                                + "Caused by: org.apache.kafka.common.errors.InvalidReplicationFactorException: Unable to replicate the partition 3 time(s):"
                                + " The target replication factor of 3 cannot be reached because only 2 broker(s) are registered."
                                + FRAME)
                .orElseThrow();

        assertThat(failure.retriable()).isTrue();
        assertThat(failure.fix().orElseThrow()).contains("topic.creation");
    }

    @Test
    void theRootCauseIsShown() {
        TaskFailure failure = TaskFailure.of("org.apache.kafka.connect.errors.ConnectException: Exiting" + FRAME
                        + "Caused by: org.postgresql.util.PSQLException: Connection refused." + FRAME)
                .orElseThrow();

        assertThat(failure.cause()).isEqualTo("PSQLException: Connection refused.");
        assertThat(failure.retriable()).isTrue();
    }

    @Test
    void theRowThatStoppedAStrictRouterIsNamed() {
        TaskFailure failure = TaskFailure.of("org.apache.kafka.connect.errors.DataException: TOPIC_ILLEGAL: row 42 of"
                        + " table public.outbox, column aggregate_type: not a topic name" + PLUGIN_FRAME)
                .orElseThrow();

        assertThat(failure.cause()).startsWith("DataException: TOPIC_ILLEGAL: row 42 ");
    }

    /** A bare DataException would not tell the operator that a column was renamed. */
    @Test
    void aMissingColumnIsReported() {
        String found = "Table public.outbox cannot be read as an outbox: there is no column aggregateid or aggregate_id"
                + " (table.field.event.key). Columns found: id, agg_id.";

        assertThat(TaskFailure.of("org.apache.kafka.connect.errors.DataException: " + found + PLUGIN_FRAME))
                .hasValueSatisfying(failure -> assertThat(failure.cause()).isEqualTo("DataException: " + found));
    }

    @Test
    void onlyThePluginsOwnListOfWrongOptionsIsShown() {
        String refusal =
                "org.apache.kafka.common.config.ConfigException: Wrong:\n- a\n- b\n[reason=PUBLICATION_MISSING]";

        assertThat(cause(refusal + PLUGIN_FRAME)).isEqualTo("ConfigException: Wrong: - a - b");
        assertThat(cause(refusal)).isEqualTo("ConfigException: Wrong:");
    }

    @Test
    void aConverterThatCannotStartKeepsItsMessageWithoutItsSecrets() {
        String frame = "\n\tat org.apache.kafka.connect.runtime.isolation.Plugins.newConverter(Plugins.java:1)\n";

        assertThat(cause("java.lang.IllegalArgumentException: No registry at https://me:hush@registry" + frame))
                .isEqualTo("IllegalArgumentException: No registry at https://me:***@registry");
        assertThat(cause("a.ConfigException: Invalid value hush for configuration basic.auth.user.info" + frame))
                .contains("basic.auth.user.info")
                .doesNotContain("hush");
    }

    @Test
    void aMessageThatMayHoldAPieceOfARecordIsNotShown() {
        TaskFailure failure = TaskFailure.of("org.apache.kafka.connect.errors.DataException: Converting failed" + FRAME
                        + "Caused by: com.fasterxml.jackson.core.JsonParseException: Unrecognized token 'hush'" + FRAME)
                .orElseThrow();

        assertThat(failure.cause()).isEqualTo("com.fasterxml.jackson.core.JsonParseException");
        assertThat(failure.retriable()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "org.postgresql.util.PSQLException: Unable to parse URL jdbc:postgresql://db/shop?user=x&password=hush&ssl=true",
                "org.apache.kafka.common.config.ConfigException: Invalid value hush for configuration database.password: too short",
                "org.apache.kafka.common.config.ConfigException: Invalid value a b=\"hush\"; for configuration sasl.jaas.config",
                "java.io.IOException: sasl.oauthbearer.client.secret = hush"
            })
    void aSecretInAMessageIsNotShown(String trace) {
        assertThat(TaskFailure.of(trace + FRAME).orElseThrow().cause())
                .doesNotContain("hush")
                .contains("***");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "org.apache.kafka.common.errors.RecordTooLargeException: The message is 2000000 bytes",
                "io.debezium.DebeziumException: The connector is trying to read change stream starting at ..., but this"
                        + " is no longer available on the server",
                "org.postgresql.util.PSQLException: FATAL: password authentication failed for user \"outbox_cdc\"",
                "org.postgresql.util.PSQLException: FATAL: role \"outbox_cdc\" is not permitted to log in",
                "org.postgresql.util.PSQLException: ERROR: replication slot \"outbox\" does not exist",
                "org.postgresql.util.PSQLException: ERROR: can no longer get changes from replication slot",
                "org.apache.kafka.common.config.ConfigException: Invalid value"
            })
    void aPermanentFailureIsNotRetriable(String trace) {
        assertThat(TaskFailure.of(trace).orElseThrow().retriable()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "org.apache.kafka.common.errors.TimeoutException: Timeout expired",
                "org.apache.kafka.common.KafkaException: Failed to construct kafka producer\nCaused by:"
                        + " org.apache.kafka.common.config.ConfigException: No resolvable bootstrap urls given in"
                        + " bootstrap.servers",
                "org.postgresql.util.PSQLException: FATAL: terminating connection due to administrator command",
                "org.apache.kafka.common.errors.ProducerFencedException: fenced"
            })
    void aTransientFailureIsRetriable(String trace) {
        assertThat(TaskFailure.of(trace).orElseThrow().retriable()).isTrue();
    }

    @Test
    void aTaskThatDidNotFailHasNoFailure() {
        assertThat(TaskFailure.of("")).isEmpty();
    }

    /** The worker was frozen, or the slot dropped. */
    @Test
    void theCauseIsShownEvenAfterALongPrefix() {
        assertThat(cause("org.apache.kafka.connect.errors.ConnectException: LSN flush operation timed out for LSN"
                        + " 'LSN{0/1A2B3C8}'. Task is configured to fail on timeout"))
                .startsWith("ConnectException: LSN flush operation timed out for LSN");
        assertThat(cause("io.debezium.DebeziumException: The connector is trying to read change stream starting at"
                        + " PostgresOffsetContext [sourceInfoSchema=Schema{io.debezium.connector.postgresql.Source:STRUCT},"
                        + " sourceInfo=source_info[server='shop'db='shop', lsn=LSN{0/1A2B3C8}, schema=, table=],"
                        + " lastSnapshotRecord=false, incrementalSnapshotContext=IncrementalSnapshotContext [windowOpened=false]],"
                        + " but this is no longer available on the server. Reconfigure the connector"))
                .isEqualTo("DebeziumException: The connector is trying to read change stream starting at its position,"
                        + " but this is no longer available on the server. Reconfigure the connector");
        assertThat(cause("java.io.IOException: " + "x".repeat(2000) + " is too long"))
                .startsWith("IOException: x")
                .endsWith("x is too long")
                .hasSizeLessThan(700);
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.apache.kafka.connect.errors.ConnectException", "io.outboxcdc.router.Refusal"})
    void aCodedFailureIsShownWholeAndNotRetried(String type) {
        String message = "SLOT_LOST: " + "The cause. ".repeat(80) + "Run outboxctl slot recover --jdbc-url x?password=";
        String own = type + ": " + message + "secret" + FRAME + "Caused by: java.io.IOException: closed";

        for (String trace : List.of(own, "a.Wrapper: failed" + FRAME + "Caused by: " + own)) {
            assertThat(TaskFailure.of(trace))
                    .get()
                    .extracting(TaskFailure::cause, TaskFailure::retriable)
                    .containsExactly(message + "***", false);
            assertThat(TaskFailure.causes(trace)).contains(message + "***");
        }
    }

    @ParameterizedTest
    @EnumSource(TaskCode.class)
    void theKindOfACodeDecidesWhetherItIsRetried(TaskCode code) {
        String trace = "org.apache.kafka.connect.errors.ConnectException: " + code.message("It failed.") + FRAME;

        assertThat(TaskFailure.of(trace).orElseThrow().retriable()).isEqualTo(code.kind() == TaskCode.Kind.PASSING);
    }

    @ParameterizedTest
    @CsvSource({
        "ROW_NOT_KEPT: PostgreSQL is unavailable, true",
        "STREAM_FAILED: can no longer get changes from replication slot, false",
        "OF_A_NEWER_PLUGIN: failed, false"
    })
    void anOutageIsRetriedButNotALostSlotOrAnUnknownCode(String message, boolean retriable) {
        assertThat(TaskFailure.of("io.outboxcdc.router.Failure: " + message + FRAME))
                .get()
                .extracting(TaskFailure::cause, TaskFailure::retriable)
                .containsExactly(message, retriable);
    }

    private static String cause(String trace) {
        return TaskFailure.of(trace + FRAME).orElseThrow().cause();
    }

    @Test
    void aMissingPublicationIsNamedAlthoughItsExceptionIsOneForEverything() {
        assertThat(TaskFailure.of(
                                "org.apache.kafka.connect.errors.ConnectException: Publication autocreation is disabled,"
                                        + " please create one")
                        .orElseThrow()
                        .cause())
                .isEqualTo("ConnectException: Publication autocreation is disabled, please create one");
    }
}
