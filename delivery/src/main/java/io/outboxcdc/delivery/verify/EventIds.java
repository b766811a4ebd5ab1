package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.topic.EventId;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Maps event ids of any type to the fixed-size keys that the ledger sorts, and back. UUIDs and integers are encoded in the key.
 * Other ids are hashed, and their text is kept in temporary files so that memory stays bounded.
 */
final class EventIds implements AutoCloseable {
    /** Upper half of an integer's key. Its version bits are 0, which no generated UUID has. */
    private static final long INTEGER = 0x6f75_7462_6f78_0001L;

    private static final int MAX_INTEGER_LENGTH = 19;
    private static final Pattern CANONICAL_INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,17}");

    /** Findings mostly come in key order, so a lookup reads only a few of the 32 files. */
    private static final int BUCKET_BITS = 5;

    private final Path folder;
    private final Map<Long, Bucket> buckets = new HashMap<>();

    EventIds(Path folder) {
        this.folder = folder;
    }

    UUID key(String id) {
        if (id.length() <= MAX_INTEGER_LENGTH && CANONICAL_INTEGER.matcher(id).matches()) {
            return new UUID(INTEGER, Long.parseLong(id));
        }
        return EventId.parse(id).orElseGet(() -> store(id.getBytes(UTF_8)));
    }

    /** The ids that these keys were made from. */
    Map<UUID, String> ids(Collection<UUID> keys) {
        Map<UUID, String> ids = new HashMap<>();
        for (UUID key : keys) {
            ids.put(
                    key,
                    key.getMostSignificantBits() == INTEGER
                            ? Long.toString(key.getLeastSignificantBits())
                            : key.toString());
        }
        keys.stream()
                .map(EventIds::bucketOf)
                .distinct()
                .map(buckets::get)
                .filter(Objects::nonNull)
                .forEach(bucket -> bucket.resolve(ids));
        return ids;
    }

    @Override
    public void close() {
        buckets.values().forEach(Bucket::close);
    }

    private UUID store(byte[] id) {
        UUID key = UUID.nameUUIDFromBytes(id);
        buckets.computeIfAbsent(bucketOf(key), number -> new Bucket()).append(key, id);
        return key;
    }

    private static long bucketOf(UUID key) {
        return key.getMostSignificantBits() >>> (Long.SIZE - BUCKET_BITS);
    }

    private UncheckedIOException failure(IOException e) {
        return new UncheckedIOException("Cannot use temporary files in " + folder + ": " + e.getMessage() + ".", e);
    }

    private final class Bucket {
        private final FileChannel file;
        private final DataOutputStream out;
        private long entries;

        Bucket() {
            try {
                file = FileChannel.open(
                        Files.createTempFile(folder, "outbox-ids-", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            } catch (IOException e) {
                throw failure(e);
            }
            out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        }

        void append(UUID key, byte[] id) {
            try {
                out.writeLong(key.getMostSignificantBits());
                out.writeLong(key.getLeastSignificantBits());
                out.writeInt(id.length);
                out.write(id);
                entries++;
            } catch (IOException e) {
                throw failure(e);
            }
        }

        void resolve(Map<UUID, String> ids) {
            try {
                out.flush();
                DataInputStream in =
                        new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
                for (long entry = 0; entry < entries; entry++) {
                    UUID key = new UUID(in.readLong(), in.readLong());
                    ids.replace(key, new String(in.readNBytes(in.readInt()), UTF_8));
                }
            } catch (IOException e) {
                throw failure(e);
            }
        }

        void close() {
            try {
                file.close();
            } catch (IOException e) {
                throw failure(e);
            }
        }
    }
}
