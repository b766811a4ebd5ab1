package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

class AbandonedEventsTest {

    /** One record per millisecond: {@code +} has a row, a letter has none, and a task goes back at {@code |}. */
    @ParameterizedTest
    @CsvSource({"ab++cd|++, cd", "a+b++|+, ''", "+a|+b, a", "ab|++, ''", "+ab, ''", "+a|+b|+c, ab"})
    void onlyTheLastEventsBeforeADivergenceAreAbandoned(String history, String expected) {
        AbandonedEvents events = new AbandonedEvents(IntStream.range(0, history.length())
                .filter(time -> history.charAt(time) == '|')
                .mapToObj(time -> new Divergence(new Lsn(1), new Lsn(2), Instant.ofEpochMilli(time)))
                .toList());

        for (int time = 0; time < history.length(); time++) {
            UUID key = new UUID(0, time);
            events.read(key, time);
            if (Character.isLetter(history.charAt(time))) {
                events.take(
                        new Finding(Finding.Kind.UNKNOWN, key, null, 1),
                        history.substring(time, time + 1),
                        Optional.of(new FindingSink.Place("orders", 0, time)));
            }
        }

        assertThat(events.events().stream().map(AbandonedEvents.Event::id).collect(joining()))
                .isEqualTo(expected);
        assertThat(events.note(true).isPresent()).isEqualTo(history.contains("|"));
    }
}
