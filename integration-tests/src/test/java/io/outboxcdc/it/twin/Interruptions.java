package io.outboxcdc.it.twin;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Interrupts one stream at chosen bytes, after the receiver has got everything before them. */
final class Interruptions {

    @FunctionalInterface
    interface Fault {
        void occur() throws IOException;
    }

    private final IntPredicate afterByte;
    private final Fault fault;
    private final AtomicInteger remaining;

    private Interruptions(int count, IntPredicate afterByte, Fault fault) {
        this.afterByte = afterByte;
        this.fault = fault;
        remaining = new AtomicInteger(count);
    }

    /** Once, after the first occurrence of an ASCII text. */
    static Interruptions after(String text, Fault fault) {
        StringBuilder recent = new StringBuilder(" ".repeat(text.length()));
        return new Interruptions(
                1, next -> text.contentEquals(recent.deleteCharAt(0).append((char) next)), fault);
    }

    /** At seeded positions within the next {@code bytes}. */
    static Interruptions seeded(int count, int bytes, Fault fault) {
        Set<Integer> positions = new Random(Long.getLong("outbox.faults.seed", 1))
                .ints(0, bytes)
                .distinct()
                .limit(count)
                .boxed()
                .collect(Collectors.toSet());
        AtomicInteger position = new AtomicInteger();
        return new Interruptions(count, next -> positions.contains(position.getAndIncrement()), fault);
    }

    static Fault pause(Duration length) {
        return () -> {
            try {
                Thread.sleep(length.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("The proxy was closed.", e);
            }
        };
    }

    boolean haveAllBegun() {
        return remaining.get() == 0;
    }

    OutputStream filter(OutputStream receiver) {
        return new FilterOutputStream(receiver) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                int unsent = offset;
                for (int index = offset; index < offset + length && !haveAllBegun(); index++) {
                    if (afterByte.test(bytes[index])) {
                        out.write(bytes, unsent, index + 1 - unsent);
                        unsent = index + 1;
                        remaining.decrementAndGet();
                        fault.occur();
                    }
                }
                out.write(bytes, unsent, offset + length - unsent);
            }
        };
    }
}
