package io.outboxcdc.health.read;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** Dates dead letters, so that old ones are not new after a restart, and a new letter for an old row is reported. */
class DeadLettersTest {

    private static final Instant CAME = Instant.parse("2026-01-01T14:17:00Z");
    private static final Instant RESTARTED = CAME.plusSeconds(480);

    private final DeadLetters letters = new DeadLetters();

    @Test
    void oneFromBeforeTheMonitorCountsFromTheTimeOfItsRecord() {
        letters.firstSeen(new TopicPartition("dead", 0), 1);
        letters.add(record(0, CAME), List.of("shop"), RESTARTED);

        assertThat(letters.recent("shop", RESTARTED)).isEqualTo(Map.of(CAME, 1L));
        assertThat(letters.recent("shop", CAME.plusSeconds(600))).isEmpty();
        assertThat(letters.count("shop")).isEqualTo(1);
    }

    @Test
    void aDeadLetterIsNeverDatedBeforeItsPredecessor() {
        letters.firstSeen(new TopicPartition("dead", 0), 2);
        letters.add(record(0, CAME), List.of("shop"), RESTARTED);
        letters.add(record(1, CAME.minusSeconds(3600)), List.of("shop"), RESTARTED);

        assertThat(letters.recent("shop", RESTARTED)).isEqualTo(Map.of(CAME, 2L));
    }

    @Test
    void aDeadLetterThatArrivesDuringMonitoringIsCounted() {
        letters.firstSeen(new TopicPartition("dead", 0), 1);
        letters.add(record(1, CAME), List.of("shop"), RESTARTED);

        assertThat(letters.recent("shop", RESTARTED)).isEqualTo(Map.of(RESTARTED, 1L));
    }

    private static ConsumerRecord<String, String> record(long offset, Instant time) {
        return new ConsumerRecord<>(
                "dead",
                0,
                offset,
                time.toEpochMilli(),
                TimestampType.CREATE_TIME,
                0,
                0,
                "",
                "",
                new RecordHeaders(),
                Optional.empty());
    }
}
