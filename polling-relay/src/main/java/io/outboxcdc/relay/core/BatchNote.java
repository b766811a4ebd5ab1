package io.outboxcdc.relay.core;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the events of a batch. The note is committed as offset metadata in the batch's Kafka transaction, so it exists
 * exactly if the events do. It tells a shard's next owner whether the last batch was published but not yet marked in
 * the database.
 *
 * @param number consecutive within a shard
 * @param seqs the events' {@code seq} values, ascending
 * @param digest a hash of the event ids, because a restored database can reuse {@code seq} values for other events
 */
public record BatchNote(long number, List<Long> seqs, long digest) {

    /** The default of the broker's {@code offset.metadata.max.bytes}. */
    public static final int MOST_CHARACTERS = 4096;

    /** The maximum length of the version, number and digest, each followed by a dot. */
    private static final int MAX_HEADER_LENGTH = 2 + 20 + 17;

    private static final Pattern FORMAT = Pattern.compile("1\\.(\\d{1,19})\\.([0-9a-f]{16})\\.([A-Za-z0-9_-]*)");

    public BatchNote {
        seqs = List.copyOf(seqs);
    }

    /** The note of a batch. */
    public static BatchNote of(long number, List<EventRow> published) {
        List<EventRow> rows = bySeq(published);
        return new BatchNote(
                number,
                rows.stream().map(EventRow::seq).toList(),
                digest(rows.stream().map(EventRow::id).toList()));
    }

    /** A digest of ids, in the order of their seqs. */
    public static long digest(Collection<String> ids) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest(String.join("\n", ids).getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    /** The number of leading rows that fit into one note. */
    public static int fitting(List<EventRow> rows) {
        int count = rows.size();
        while (true) {
            int fitting = fittingBySeq(bySeq(rows.subList(0, count)));
            if (fitting == count) {
                return count;
            }
            count = fitting;
        }
    }

    /**
     * A batch can be unsorted: a redriven row is published before the held rows that waited for it, despite its higher
     * seq.
     */
    private static List<EventRow> bySeq(List<EventRow> rows) {
        return rows.stream().sorted(Comparator.comparingLong(EventRow::seq)).toList();
    }

    private static int fittingBySeq(List<EventRow> rows) {
        int room = (MOST_CHARACTERS - MAX_HEADER_LENGTH) / 4 * 3;
        long before = 0;
        int count = 0;
        for (EventRow row : rows) {
            room -= bytes(row.seq() - before);
            if (room < 0) {
                break;
            }
            before = row.seq();
            count++;
        }
        return count;
    }

    /** Serializes the note. The differences between the seqs are encoded as varints, in Base64. */
    public String text() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long before = 0;
        for (long seq : seqs) {
            for (long rest = seq - before; ; rest >>>= 7) {
                if (rest < 0x80) {
                    bytes.write((int) rest);
                    break;
                }
                bytes.write((int) ((rest & 0x7f) | 0x80));
            }
            before = seq;
        }
        return "1.%d.%016x.%s"
                .formatted(
                        number, digest, Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray()));
    }

    /** Parses the output of {@link #text}. Returns empty for any other metadata. */
    public static Optional<BatchNote> parse(String text) {
        Matcher form = FORMAT.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BatchNote(
                    Long.parseLong(form.group(1)),
                    seqs(Base64.getUrlDecoder().decode(form.group(3))),
                    Long.parseUnsignedLong(form.group(2), 16)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<Long> seqs(byte[] bytes) {
        List<Long> seqs = new ArrayList<>();
        long before = 0;
        long delta = 0;
        int shift = 0;
        for (byte each : bytes) {
            delta |= (long) (each & 0x7f) << shift;
            shift += 7;
            if (each >= 0) {
                before += delta;
                seqs.add(before);
                delta = 0;
                shift = 0;
            }
        }
        return seqs;
    }

    private static int bytes(long delta) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(delta) + 6) / 7);
    }
}
