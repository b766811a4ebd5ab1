package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.link.Routed;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Commits the holds and kept rows of a batch once, before its first dead letter is sent. Connect sends each record before it
 * transforms the next, so that dead letter routes the rest of the batch ahead. For use by the task's thread.
 */
@SuppressWarnings("ReferenceEquality") // two changes can be equal
public final class BatchRouting {

    private static final Routed WITHHELD = new Routed(new Verdict.Hold(), null);

    private final TaskHolds holds;
    private final KeptRowWriter rows;
    private final Optional<Predicate<SourceRecord>> routerInput;
    private final boolean exactlyOnce;
    private List<SourceRecord> batch = List.of();
    private IdentityHashMap<ConnectRecord<?>, Routed> routedAhead = new IdentityHashMap<>();
    private @Nullable RuntimeException failure;

    /** @param routerInput which records reach the only router unchanged. If that is unknown, each dead letter takes a commit */
    public BatchRouting(
            TaskHolds holds, KeptRowWriter rows, Optional<Predicate<SourceRecord>> routerInput, boolean exactlyOnce) {
        this.holds = holds;
        this.rows = rows;
        this.routerInput = routerInput;
        this.exactlyOnce = exactlyOnce;
    }

    public void offer(List<SourceRecord> polled) {
        batch = polled;
        routedAhead = new IdentityHashMap<>();
    }

    /** Connect repeats this after a failed send. A dead letter that holds its aggregate then remains one. */
    public Routed route(SourceRecord change, Function<ConnectRecord<?>, Routed> router) {
        if (failure != null) {
            throw failure;
        }
        if (holds.withholds(change)) {
            return WITHHELD;
        }
        Routed routed = routedAhead.get(change);
        if (routed == null) {
            routed = router.apply(change);
            if (routed.letter().isPresent()) {
                try {
                    routeAheadAndCommit(change, routed, router);
                } catch (RuntimeException e) {
                    failure = e; // Connect may retry, and must not pass holds that are only in memory
                    throw e;
                }
                return holds.withholds(change) ? WITHHELD : routed;
            }
        }
        // Release a kept row only with transactions, because only a commit proves that Kafka has the event.
        if (exactlyOnce && routed.output() != null && routed.verdict() instanceof Verdict.Publish event) {
            rows.published(event.event());
        }
        return routed;
    }

    private void routeAheadAndCommit(SourceRecord first, Routed letter, Function<ConnectRecord<?>, Routed> router) {
        if (routerInput.isEmpty()) {
            rows.keep(List.of(letter.letter().orElseThrow()));
            return;
        }
        Optional<HoldingStream> stream = holds.stream();
        List<WholeCopyRule> letters = new ArrayList<>();
        for (SourceRecord change : startingAt(first)) {
            if (holds.withholds(change) || !routerInput.get().test(change)) {
                continue;
            }
            Routed routed = change == first ? letter : router.apply(change);
            routedAhead.put(change, routed);
            if (routed.letter().isPresent()) {
                WholeCopyRule rule = routed.letter().get();
                stream.ifPresent(holding -> holding.hold(change, rule.verdict()));
                if (!holds.withholds(change)) {
                    letters.add(rule);
                }
            }
        }
        stream.ifPresentOrElse(holding -> holding.store(first, letters, rows), () -> rows.keep(letters));
    }

    private List<SourceRecord> startingAt(SourceRecord first) {
        List<SourceRecord> rest =
                batch.stream().dropWhile(record -> record != first).toList();
        return rest.isEmpty() ? List.of(first) : rest;
    }
}
