package io.outboxcdc.monitor;

import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditFacts.Events;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A round that is skipped by mistake would delay the alert for a missing event. */
class IdleRoundsTest {

    private Instant now = Instant.EPOCH;
    private Duration interval = Duration.ofSeconds(15);
    private IdleRounds idle = new IdleRounds(() -> now, interval);
    private final Map<String, String> connector = new HashMap<>(Map.of("slot.name", "outbox"));
    private Instant serverStart = now;
    private long inserts = 10;
    private IdleRounds.Topics topics = holding("id", 10);
    private String obstacle = "";
    private Events missing = Events.NONE;
    private Instant mark = now;
    private Instant checkpoint = now;

    @BeforeEach
    void settle() throws Exception {
        assertThat(roundsRunOf(8)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert", "record", "truncation", "new topic", "no topic", "restart", "setting", "failure"})
    void theNextRoundsRunAfter(String change) throws Exception {
        switch (change) {
            case "insert" -> inserts++;
            case "record" -> topics = holding("id", 11);
            case "truncation" -> topics = holding("id", 9);
            case "new topic" -> topics = holding("other", 10);
            case "no topic" -> topics = List::of;
            case "restart" -> serverStart = now;
            case "setting" -> connector.put("topic.prefix", "other");
            default -> idle.reset();
        }

        assertThat(roundsRunOf(2)).isEqualTo(2);
        assertThat(roundsRunOf(6)).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"finding", "obstacle", "outage"})
    void everyRoundRunsDuringAn(String fault) throws Exception {
        switch (fault) {
            case "finding" -> missing = new Events(1, List.of("id"));
            case "obstacle" -> obstacle = AuditFacts.WAITING + "slot outbox";
            default ->
                topics = () -> {
                    throw new TimeoutException();
                };
        }

        assertThat(roundsRunOf(8)).isEqualTo(8);
    }

    @Test
    void theCheckpointOfAnIdleOutboxNeverBecomesStale() throws Exception {
        int run = 0;
        for (int round = 0; round < 240; round++) {
            run += roundsRunOf(1);
            assertThat(Duration.between(checkpoint, now).toSeconds()).isLessThan(AuditFacts.STALE_SECONDS);
        }

        assertThat(run).isBetween(15, 22);
    }

    @Test
    void aShorterIntervalShortensThePause() throws Exception {
        interval = Duration.ofSeconds(1);
        idle = new IdleRounds(() -> now, interval);
        roundsRunOf(8);

        for (int round = 0; round < 60; round++) {
            roundsRunOf(1);
            assertThat(Duration.between(checkpoint, now).toSeconds()).isLessThan(15);
        }
    }

    /** A round stores the mark of the previous one, and takes the next. */
    private int roundsRunOf(int rounds) throws InterruptedException {
        int run = 0;
        for (int round = 0; round < rounds; round++) {
            now = now.plus(interval);
            AuditFacts.Progress progress = new AuditFacts.Progress(
                    Instant.EPOCH, (double) Duration.between(checkpoint, now).toSeconds(), 0, 0, 0, "", false);
            AuditFacts audit =
                    new AuditFacts(Optional.of(progress), obstacle, missing, Events.NONE, AuditFacts.Unverified.NONE);
            IdleRounds.Source source = new IdleRounds.Source(Pipeline.of(Map.copyOf(connector)), serverStart, inserts);
            IdleRounds.Step step = idle.next(source, audit, now, topics);
            if (step == IdleRounds.Step.ROUND) {
                checkpoint = mark;
                run++;
            }
            if (step != IdleRounds.Step.SKIP) {
                mark = now;
            }
        }
        return run;
    }

    private static IdleRounds.Topics holding(String topicId, long end) {
        return () -> List.of(new Range(topicId, new TopicPartition("outbox.event.order", 0), 0, end));
    }
}
