package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Requests the offsets of a cluster's connectors one at a time, and only those that are not cached. A request that outlasts its
 * sample serves a later one, so a large offsets topic neither piles up requests nor stays unread. Not thread-safe.
 */
final class OffsetRequests {

    /** No further request is started after this time, because the databases are not sampled meanwhile. */
    private static final Duration PER_SAMPLE = Duration.ofSeconds(2);

    private record Response(Reading<Optional<ConnectorOffset>> offset, long tookNanos) {}

    private record Request(OffsetCache.Context context, CompletableFuture<Response> response) {}

    private final Function<ConnectorFacts, Reading<Optional<ConnectorOffset>>> connect;
    private final Duration timeout;
    private final Reading<Optional<ConnectorOffset>> timedOut;
    private final Map<String, OffsetCache> caches = new HashMap<>();
    private final Map<String, Long> turns = new HashMap<>();
    private long turn;
    private @Nullable Request running;

    OffsetRequests(URI url, Duration timeout, Function<ConnectorFacts, Reading<Optional<ConnectorOffset>>> connect) {
        this.connect = connect;
        this.timeout = timeout;
        this.timedOut = Reading.unknown("Kafka Connect at " + url + " does not answer offset requests in time");
    }

    /** The stored offsets by connector name. The cache is used only for connectors that have an entry in {@code slots}. */
    Map<String, Reading<Optional<ConnectorOffset>>> read(
            List<ConnectorFacts> connectors, Map<String, SlotPosition> slots) {
        long begin = System.nanoTime();
        collect(Duration.ZERO);
        List<ConnectorFacts> inTurn = new ArrayList<>(connectors);
        inTurn.sort(Comparator.comparing(connector -> turns.getOrDefault(connector.name(), 0L)));
        Map<String, Reading<Optional<ConnectorOffset>>> offsets = new HashMap<>();
        for (ConnectorFacts connector : inTurn) {
            var context =
                    new OffsetCache.Context(connector, slots.getOrDefault(connector.name(), SlotPosition.UNKNOWN));
            offsets.put(
                    connector.name(),
                    cache(context)
                            .get(begin, context)
                            .filter(cached -> slots.containsKey(connector.name()))
                            .orElseGet(() -> request(begin, context)));
        }
        return offsets;
    }

    private Reading<Optional<ConnectorOffset>> request(long begin, OffsetCache.Context context) {
        long start = System.nanoTime();
        if (running != null || start - begin > PER_SAMPLE.toNanos()) {
            return timedOut;
        }
        turns.put(context.connector().name(), ++turn);
        running = new Request(
                context,
                CompletableFuture.supplyAsync(
                        () -> new Response(connect.apply(context.connector()), System.nanoTime() - start),
                        Thread::startVirtualThread));
        return collect(timeout);
    }

    private Reading<Optional<ConnectorOffset>> collect(Duration wait) {
        Request request = running;
        if (request == null) {
            return timedOut;
        }
        try {
            Response response = request.response.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            running = null;
            response.offset
                    .value()
                    .ifPresent(offset ->
                            cache(request.context).put(System.nanoTime(), request.context, offset, response.tookNanos));
            return response.offset;
        } catch (ExecutionException e) {
            running = null;
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return timedOut;
        } catch (TimeoutException e) {
            return timedOut;
        }
    }

    private OffsetCache cache(OffsetCache.Context context) {
        return caches.computeIfAbsent(context.connector().name(), _ -> new OffsetCache());
    }
}
