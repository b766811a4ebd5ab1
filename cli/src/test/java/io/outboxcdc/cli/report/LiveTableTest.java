package io.outboxcdc.cli.report;

import io.outboxcdc.delivery.topic.ArrivedEvent;
import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import static org.assertj.core.api.Assertions.assertThat;

class LiveTableTest {

    private static final LocalDate DAY = LocalDate.of(2026, 11, 29);

    @Test
    void aColumnIsAsWideAsItsLongestValueSoFarButForEndlessOnes() {
        StringWriter text = new StringWriter();
        LiveTable table = new LiveTable(new PrintWriter(text), DAY);

        for (String key : List.of("00000000-0000-0000-0000-000000000001", "O1", "k".repeat(200), "O2")) {
            table.print(DAY.atTime(9, 5), event(key), OptionalLong.of(1));
        }

        assertThat(text.toString().lines().skip(1).map(line -> line.indexOf("OrderPlaced")))
                .containsExactly(81, 81, 245, 85);
    }

    private static ArrivedEvent event(String key) {
        return new ArrivedEvent(
                "outbox.event.order",
                2,
                Optional.of("00000000-0000-0000-0000-000000000001"),
                Optional.of(key),
                Optional.of("OrderPlaced"),
                Optional.empty(),
                Instant.EPOCH,
                0);
    }

    @Test
    void eventsAndDeadLettersShareOneHeaderAndEachDayStartsWithItsDate() {
        StringWriter text = new StringWriter();
        LiveTable table = new LiveTable(new PrintWriter(text), DAY);

        table.print(DAY.atTime(9, 5, 1, 7_000_000), event("O1"), OptionalLong.of(12));
        table.print(
                DAY.plusDays(1).atTime(9, 5, 2),
                new ArrivedEvent(
                        "outbox.dead-letter",
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("KEY_MISSING"),
                        Instant.EPOCH,
                        0),
                OptionalLong.empty());

        assertThat(text.toString()).isEqualToNormalizingNewlines("""
                        time          topic                  part  key         type                    id                                       ms
                        09:05:01.007  outbox.event.order        2  O1          OrderPlaced             00000000-0000-0000-0000-000000000001     12
                        2026-11-30
                        09:05:02.000  outbox.dead-letter        0  -           KEY_MISSING             -                                         -
                        """);
    }
}
