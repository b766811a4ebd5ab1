package io.outboxcdc.delivery.ledger;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.UUID;

/**
 * An external merge sort, with all sorted runs in one file. It needs memory for one run and the merge buffers, however
 * skewed the data is. With hash partitioning, the largest aggregate would have to fit in memory.
 *
 * <p>On POSIX systems the file is unlinked when it is opened, so it disappears with the process, even after SIGKILL.
 * Not thread-safe. Methods throw {@link UncheckedIOException} if the file cannot be written.
 */
final class SpillingSort<T> implements AutoCloseable {

    private static final int MERGE_BYTES = 8 << 20;
    private static final int MAX_BUFFER_BYTES = 64 << 10;
    private static final int MIN_BUFFER_BYTES = 4 << 10;

    /** Short runs are sorted within the CPU's cache. Each run is longer by a step, so that their number stays small. */
    private static final int RUN_STEP = 256;

    private static final int FIRST_RUN = 4096;

    private record Run(long begin, long end) {}

    private final Codec<T> codec;
    private final SortOrder<T> order;
    private final Path folder;
    private final int inMemory;
    private final List<Run> runs = new ArrayList<>();
    private final FileChannel file;
    private List<T> current = new ArrayList<>();

    /**
     * Creates an empty sort.
     *
     * @param inMemory the greatest number of items in one run
     */
    SpillingSort(Codec<T> codec, SortOrder<T> order, Path folder, int inMemory) {
        this.codec = codec;
        this.order = order;
        this.folder = folder;
        this.inMemory = inMemory;
        try {
            file = FileChannel.open(
                    folder.resolve("outbox-ledger-" + UUID.randomUUID()),
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void add(T item) {
        current.add(item);
        if (current.size() == Math.min(inMemory, FIRST_RUN + (long) RUN_STEP * runs.size())) {
            spill();
        }
    }

    /** Returns all items in order. It can be called again once the previous iterator is no longer in use. */
    Iterator<T> sorted() {
        if (runs.isEmpty()) {
            return order.sort(current).iterator();
        }
        spill();
        int buffer = Math.clamp(MERGE_BYTES / runs.size(), MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
        PriorityQueue<Cursor> heads = new PriorityQueue<>(runs.size());
        runs.forEach(run -> heads.add(new Cursor(run, buffer)));
        return new Merge(heads);
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void spill() {
        if (current.isEmpty()) {
            return;
        }
        try {
            long begin = file.size();
            ByteBuffer buffer = bufferOf(MAX_BUFFER_BYTES);
            for (T item : order.sort(current)) {
                codec.write(item, buffer);
                if (!buffer.hasRemaining()) {
                    append(buffer);
                }
            }
            append(buffer);
            runs.add(new Run(begin, file.size()));
        } catch (IOException e) {
            throw failure(e);
        }
        current = new ArrayList<>();
    }

    /** A buffer for whole items. Only this process reads the file, so it need not swap their bytes. */
    private ByteBuffer bufferOf(int maxBytes) {
        return ByteBuffer.allocate(maxBytes / codec.bytes() * codec.bytes()).order(ByteOrder.nativeOrder());
    }

    private void append(ByteBuffer buffer) throws IOException {
        buffer.flip();
        long at = file.size();
        while (buffer.hasRemaining()) {
            at += file.write(buffer, at);
        }
        buffer.clear();
    }

    private UncheckedIOException failure(IOException e) {
        return new UncheckedIOException("Cannot use temporary sort files in " + folder + ": " + e.getMessage(), e);
    }

    private final class Merge implements Iterator<T> {
        private final PriorityQueue<Cursor> heads;

        Merge(PriorityQueue<Cursor> heads) {
            this.heads = heads;
        }

        @Override
        public boolean hasNext() {
            return !heads.isEmpty();
        }

        @Override
        public T next() {
            Cursor first = heads.poll();
            if (first == null) {
                throw new NoSuchElementException();
            }
            T item = first.head;
            if (first.advance()) {
                heads.add(first);
            }
            return item;
        }
    }

    /** The merge's read position in one run. */
    private final class Cursor implements Comparable<Cursor> {
        private final ByteBuffer buffer;
        private final long end;
        private long next;
        private T head;
        private long prefix;

        Cursor(Run run, int bytes) {
            buffer = bufferOf(bytes).limit(0);
            next = run.begin;
            end = run.end;
            fill();
            head = codec.read(buffer);
            prefix = order.prefix().applyAsLong(head);
        }

        @Override
        public int compareTo(Cursor other) {
            return prefix != other.prefix
                    ? Long.compare(prefix, other.prefix)
                    : order.comparator().compare(head, other.head);
        }

        boolean advance() {
            if (!buffer.hasRemaining() && next == end) {
                return false;
            }
            fill();
            head = codec.read(buffer);
            prefix = order.prefix().applyAsLong(head);
            return true;
        }

        private void fill() {
            if (buffer.hasRemaining()) {
                return;
            }
            buffer.clear().limit((int) Math.min(buffer.capacity(), end - next));
            try {
                while (buffer.hasRemaining()) {
                    int read = file.read(buffer, next);
                    if (read < 0) {
                        throw new IOException("the file is truncated");
                    }
                    next += read;
                }
            } catch (IOException e) {
                throw failure(e);
            }
            buffer.flip();
        }
    }
}
