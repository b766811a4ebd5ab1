package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** On one broker with Kafka's retention of a week, no dead letter expires while it is an event's only copy. */
@Tag("full")
class DeadLetterRetentionIT extends OperatedPipeline {

    private static final String DEAD_LETTER = "transforms.outbox.on.invalid.event=dead-letter ";
    private static final String WEEK = "604800000";

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(connect());
    }

    @Test
    void aNewTopicKeepsItsDeadLettersWithNoLineInTheFile() throws Exception {
        ConvertedOutbox own = outbox("plain").start("jsonb", DEAD_LETTER);

        own.await(own.letters(), own.insert("", "1"));
        own.await(own.events(), own.insert("a", "2"));

        assertThat(kafka().setting(own.letters(), "retention.ms")).isEqualTo("-1");
        assertThat(kafka().partitions(own.letters())).hasSize(1);
        assertThat(kafka().setting(own.events(), "retention.ms")).isEqualTo(WEEK);
    }

    @Test
    void underDebeziumsClassTheRouterCreatesATopicThatKeepsItsDeadLetters() throws Exception {
        ConvertedOutbox own = underDebeziumsClass(outbox("stock"));

        own.await(own.letters(), own.insert("", "1"));

        assertThat(kafka().setting(own.letters(), "retention.ms")).isEqualTo("-1");
    }

    @Test
    void underDebeziumsClassTheOnlyCopyWaitsUntilItsTopicKeepsIt() throws Exception {
        ConvertedOutbox own = outbox("stock_expiring");
        kafka().createTopic(own.letters(), Map.of("retention.ms", "86400000"));
        underDebeziumsClass(own);

        UUID invalid = own.insert("", "1");

        assertThat(FailedTask.awaitCause(connect(), own.name())).startsWith("DEAD_LETTERS_EXPIRE:");
        kafka().configure(own.letters(), "retention.ms", "-1");
        run(0, "restart --connector=" + own.name());
        topics.await(own.letters(), invalid, SOON);
    }

    @Test
    void theDefaultGroupOfTheFileShapesTheEventsAndSparesTheDeadLetters() throws Exception {
        ConvertedOutbox own = outbox("grouped").start("jsonb", DEAD_LETTER + """
                topic.creation.default.partitions=5 topic.creation.default.replication.factor=-1
                topic.creation.default.retention.ms=86400000 topic.creation.default.max.message.bytes=2000000""");

        own.await(own.letters(), own.insert("", "1"));
        own.await(own.events(), own.insert("a", "2"));

        assertThat(kafka().partitions(own.events())).hasSize(5);
        assertThat(kafka().setting(own.events(), "retention.ms")).isEqualTo("86400000");
        assertThat(kafka().setting(own.letters(), "retention.ms")).isEqualTo("-1");
        assertThat(kafka().setting(own.letters(), "max.message.bytes")).isEqualTo("2000000");
    }

    @Test
    void anExistingTopicLosesTheBrokersRetentionWhenTheTaskStarts() throws Exception {
        ConvertedOutbox own = outbox("inherited");
        kafka().createTopic(own.letters(), Map.of());

        own.start("jsonb", DEAD_LETTER);

        await().atMost(SOON).until(() -> kafka().setting(own.letters(), "retention.ms"), "-1"::equals);
        own.await(own.letters(), own.insert("", "1"));
    }

    @ParameterizedTest
    @CsvSource({
        "expiring, retention.ms, 86400000",
        "sized, retention.bytes, 1000000",
        "compacted, cleanup.policy, compact"
    })
    void theOnlyCopyWaitsUntilTheTopicsOwnLimitIsLiftedAsAdvised(String name, String setting, String value)
            throws Exception {
        ConvertedOutbox own = outbox(name);
        kafka().createTopic(own.letters(), Map.of(setting, value));
        own.start("jsonb", DEAD_LETTER);
        UUID invalid = own.insert("", "1");
        UUID after = own.insert("a", "2");

        String cause = FailedTask.awaitCause(connect(), name);
        assertThat(cause).startsWith("DEAD_LETTERS_EXPIRE:").contains(own.letters());
        assertThat(kafka().setting(own.letters(), setting)).isEqualTo(value);
        for (String advised : Pattern.compile("(retention|cleanup)[.a-z]+=[-\\w]+")
                .matcher(cause)
                .results()
                .map(match -> match.group())
                .toList()) {
            kafka().configure(own.letters(), advised.split("=", 2)[0], advised.split("=", 2)[1]);
        }
        run(0, "restart --connector=" + name);

        topics.await(own.events(), after, SOON);
        assertThat(topics.idsOf(own.letters())).containsExactly(invalid);
    }

    @Test
    void anOperatorCanAcceptThatDeadLettersExpire() throws Exception {
        ConvertedOutbox own = outbox("accepted");
        kafka().createTopic(own.letters(), Map.of("retention.ms", "86400000"));
        own.start("jsonb", DEAD_LETTER + "transforms.outbox.on.incomplete.dead.letter=send");

        own.await(own.letters(), own.insert("", "1"));

        assertThat(kafka().setting(own.letters(), "retention.ms")).isEqualTo("86400000");
    }

    private static ConvertedOutbox underDebeziumsClass(ConvertedOutbox own) throws SQLException {
        return own.start("jsonb", own.connector(DEAD_LETTER).withDebeziumsClass());
    }

    private static ConvertedOutbox outbox(String name) {
        return new ConvertedOutbox(pipeline.stack(), topics, name);
    }
}
