package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Predicts which records Kafka would refuse, from those that it has just refused. Sending such a record would cost an aborted
 * transaction. A topic that denies access refuses every record, and one that found a record too large refuses every larger one. Not
 * thread-safe.
 */
public final class KnownRefusals {

    /** With fewer refusals by a topic, its records are all sent, because that is cheap and notices a repair at once. */
    private static final int MIN_REFUSALS = 3;

    private static final byte RECORD_FORMAT = 2;

    /** The producer limits the plain size and a topic the compressed one, unless it compresses again. So both must be reached. */
    private record Refusal(Exception error, int plainBytes, int compressedBytes, Instant at, Instant until) {}

    private final Compression compression;
    private final Map<String, List<Refusal>> byTopic = new HashMap<>();

    public KnownRefusals(ClientSettings settings) {
        compression = settings.compression();
    }

    /** Remembers that Kafka refused this very record, if that predicts anything about others. */
    public void add(ProducerRecord<byte[], byte[]> record, Exception error, Instant now, Duration lifetime) {
        boolean ofSize = error instanceof RecordTooLargeException || error instanceof RecordBatchTooLargeException;
        if (ofSize || Refusals.isOfRecordAlone(error)) {
            List<byte[]> parts = ofSize ? parts(record) : List.of();
            byTopic.computeIfAbsent(record.topic(), topic -> new ArrayList<>())
                    .add(new Refusal(
                            error, plainBytes(parts), ofSize ? compressedBytes(parts) : 0, now, now.plus(lifetime)));
        }
    }

    /** Forgets the refusals whose lifetime is over, or that are in the future because the clock was set back. */
    public void expire(Instant now) {
        byTopic.values()
                .forEach(refusals -> refusals.removeIf(each -> now.isBefore(each.at) || !now.isBefore(each.until)));
        byTopic.values().removeIf(List::isEmpty);
    }

    /** The error with which Kafka would refuse the record; empty if it may accept it. */
    public Optional<Exception> predict(ProducerRecord<byte[], byte[]> record) {
        List<Refusal> refusals = byTopic.getOrDefault(record.topic(), List.of());
        if (refusals.size() < MIN_REFUSALS) {
            return Optional.empty();
        }
        List<byte[]> parts = parts(record);
        int plain = plainBytes(parts);
        if (refusals.stream().allMatch(each -> plain < each.plainBytes)) {
            return Optional.empty();
        }
        int compressed = compressedBytes(parts);
        return refusals.stream()
                .filter(each -> plain >= each.plainBytes && compressed >= each.compressedBytes)
                .map(Refusal::error)
                .findFirst();
    }

    private static List<byte[]> parts(ProducerRecord<byte[], byte[]> record) {
        List<byte[]> parts = new ArrayList<>();
        parts.add(record.key());
        parts.add(record.value());
        for (Header header : record.headers()) {
            parts.add(header.key().getBytes(UTF_8));
            parts.add(header.value());
        }
        parts.removeIf(Objects::isNull);
        return parts;
    }

    private static int plainBytes(List<byte[]> parts) {
        return parts.stream().mapToInt(part -> part.length).sum();
    }

    private int compressedBytes(List<byte[]> parts) {
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(plainBytes(parts));
        try (OutputStream stream = compression.wrapForOutput(compressed, RECORD_FORMAT)) {
            for (byte[] part : parts) {
                stream.write(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot compress a record in memory", e);
        }
        return compressed.position();
    }
}
