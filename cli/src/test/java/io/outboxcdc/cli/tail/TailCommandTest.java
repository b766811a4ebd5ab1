package io.outboxcdc.cli.tail;

import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.EventTopics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class TailCommandTest {
    @ParameterizedTest
    @CsvSource({"--from-beginning, true", "--payload, true", "--exit, false", "--events=1, false"})
    void itAsksForCtrlCOnlyIfItDoesNotEndByItself(String option, boolean asks) {
        TailCommand tail = new TailCommand(new Interruption());
        new CommandLine(tail)
                .registerConverter(Duration.class, Duration::parse)
                .registerConverter(Instant.class, Instant::parse)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(option);

        String announcement = tail.announcement(EventTopics.shipped(), "kafka:9092");

        assertThat(announcement).contains("outbox.event.*", "kafka:9092").doesNotContain("\\");
        assertThat(announcement.contains("Ctrl-C")).isEqualTo(asks);
    }

    @Test
    void headersAndPayloadAreShownOnRequestAndEachStaysOnItsLine() {
        assertThat(printed(false, false)).doesNotContain("traceparent", "total");
        assertThat(printed(false, true)).contains("traceparent").doesNotContain("total");
        assertThat(printed(true, true).lines())
                .endsWith("    header traceparent: 00-4b", "    header a\\nb: c\\nd", "    payload: {\"total\": 1}");
    }

    private static String printed(boolean payloads, boolean headers) {
        ConsumerRecord<byte[], byte[]> record =
                new ConsumerRecord<>("outbox.event.invoice", 0, 0, bytes("42"), bytes("{\"total\": 1}"));
        record.headers().add("traceparent", bytes("00-4b")).add("a\nb", bytes("c\nd"));
        StringWriter text = new StringWriter();
        new EventPrinter(new PrintWriter(text), false, payloads, headers, true)
                .print(record, ArrivedEvent.of(record, ArrivedEvent.TYPE_HEADER, 0));
        return text.toString();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
