package io.outboxcdc.health.sample;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The latest answer of a slow source. Only the first attempt delays a sample, and a silence keeps the earlier answer. */
final class RepeatedQuestion<T> {

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private volatile Optional<T> answer;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(true);
    private long askedAt;

    RepeatedQuestion(Supplier<Optional<T>> source) {
        answer = source.get();
        askedAt = System.nanoTime();
    }

    Optional<T> answer() {
        return answer;
    }

    void repeatIfDue(Supplier<Optional<T>> source, Executor threads) {
        if (pending.isDone() && System.nanoTime() - askedAt >= INTERVAL.toNanos()) {
            askedAt = System.nanoTime();
            pending = CompletableFuture.runAsync(() -> answer = source.get().or(this::answer), threads);
        }
    }
}
