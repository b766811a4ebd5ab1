package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Choice.Broker;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.BinaryText;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Adapts records to RabbitMQ or NATS. Debezium Server exits on a message that its broker refuses, and again after each restart. */
public record BrokerMessages(Broker broker) {

    /**
     * The limit on a message's headers. It fits JetStream's 64 KiB and an AMQP frame. With the default {@code max.record.bytes},
     * the whole message also fits the default {@code max_payload} of NATS.
     */
    private static final int MAX_HEADER_BYTES = 48_000;

    private static final int MAX_LETTER_HEADER_BYTES = 4_000;
    private static final int MAX_AMQP_NAME_BYTES = 255;
    private static final Set<String> RABBITMQ_RESERVED = Set.of("CC", "BCC", "x-death", "x-delivery-count");

    /** Returns the event as the broker can carry it, or a dead letter. */
    public Verdict adapt(OutboxEvent row, Verdict verdict) {
        if (broker == Broker.KAFKA || !(verdict instanceof Verdict.Publish event)) {
            return verdict;
        }
        if (broker == Broker.NATS && ("." + event.topic() + ".").contains("..")) {
            return new Verdict.DeadLetter(
                    row,
                    DeadLetterReason.TOPIC_ILLEGAL,
                    Optional.of(row.table().aggregateType().name()),
                    "a NATS subject cannot have a leading, trailing or repeated '.'");
        }
        Headers headers = new ConnectHeaders();
        int dropped = event.droppedHeaders();
        for (Header header : event.headers()) {
            if (isReserved(header.key())) {
                dropped++;
            } else if (!isLegal(header.key())) {
                return unsupported(row, "a header name is invalid for " + broker.text());
            } else if (header.value() != null) {
                headers.addString(header.key(), encoded(String.valueOf(BinaryText.ofHeader(header.value()))));
            }
        }
        if (broker == Broker.NATS) {
            // JetStream deduplicates on Nats-Msg-Id, here the event id and LSN. A duplicate after a restart has the
            // same LSN and is dropped. A redrive or replay has a new LSN and is kept.
            Object id = event.headers().lastWithName(HeaderNames.ID).value();
            row.source()
                    .lsn()
                    .ifPresent(lsn -> headers.addString("Nats-Msg-Id", encoded(BinaryText.ofHeader(id) + "@" + lsn)));
        }
        if (RecordSize.of(headers) > MAX_HEADER_BYTES) {
            return unsupported(row, "the headers have " + RecordSize.of(headers) + " bytes");
        }
        // The NATS sink would skip a tombstone, and RabbitMQ's would send the text "default".
        boolean tombstone = event.value() == null;
        return new Verdict.Publish(
                row,
                event.topic(),
                event.partition(),
                event.keySchema(),
                event.key(),
                tombstone ? Schema.STRING_SCHEMA : event.valueSchema(),
                tombstone ? "" : event.value(),
                event.timestamp(),
                headers,
                event.replacedTime(),
                dropped,
                event.invalidTrace());
    }

    /**
     * Encodes a dead letter's headers for the broker. The broker must accept every dead letter, so overlong headers are omitted.
     * An overlong id then appears only in the body.
     */
    Headers letterHeaders(Headers original) {
        if (broker == Broker.KAFKA) {
            return original;
        }
        Headers headers = new ConnectHeaders();
        for (Header header : original) {
            String text = encoded(String.valueOf(BinaryText.ofHeader(header.value())));
            if (RecordSize.of(text) <= MAX_LETTER_HEADER_BYTES) {
                headers.addString(header.key(), text);
            }
        }
        return headers;
    }

    /** NATS 2.9 looks for its control headers anywhere in the header block, even inside other names and values. */
    private boolean isReserved(String name) {
        return broker == Broker.NATS
                ? name.contains("Nats-") || name.toLowerCase(Locale.ROOT).startsWith("nats-")
                : RABBITMQ_RESERVED.contains(name);
    }

    private boolean isLegal(String name) {
        return broker == Broker.NATS
                ? name.chars().allMatch(c -> c > ' ' && c <= '~' && c != ':')
                : RecordSize.of(name) <= MAX_AMQP_NAME_BYTES;
    }

    /** Uses an RFC 2047 encoded word for a value that NATS would refuse, trim or interpret, or that resembles one. */
    private String encoded(String text) {
        boolean plain = broker != Broker.NATS
                || (text.chars().allMatch(c -> c >= ' ' && c <= '~')
                        && text.equals(text.strip())
                        && !text.startsWith("=?")
                        && !text.contains("Nats-"));
        return plain ? text : "=?UTF-8?B?" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "?=";
    }

    private static Verdict unsupported(OutboxEvent row, String why) {
        return new Verdict.DeadLetter(row, DeadLetterReason.HEADERS_UNSUPPORTED, Optional.empty(), why);
    }
}
