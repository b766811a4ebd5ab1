package io.outboxcdc.bench.pipeline;

import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.StackException;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Consumer;

/** Measures the worker's heap before and after many events have queued up after one dead letter, and how fast they are stored. */
record HeldAggregate(Trial trial, ConnectClient connect, Consumer<String> progress) {

    /** Estimates the stored events from their entry numbers. Counting the rows would compete with the worker. */
    private static final String STORED = "SELECT coalesce(max(entry) - min(entry) + 1, 0) FROM outbox_cdc.outbox_held";

    private static final long COUNT_INTERVAL_MILLIS = 2000;

    Map<Figure, Double> measure(int events) throws SQLException, InterruptedException, IOException {
        trial.receive(trial.backlog(), id -> {}, () -> {});
        trial.database().fillOneAggregate(1, 2 * ConnectorConfigs.HELD_RECORD_BYTES, 1);
        awaitWaiting(1);
        double before = LiveHeap.now(trial);
        connect.names().forEach(connect::pause);
        trial.database().fillOneAggregate(events, Scenario.HELD.payloadBytes, Scenario.HELD.rowsPerTransaction);
        long start = System.nanoTime();
        connect.names().forEach(connect::resume);
        awaitWaiting(events + 1);
        double rate = events * 1e9 / (System.nanoTime() - start);
        return Map.of(
                Figure.EVENTS_PER_SECOND, rate, Figure.HEAP_BEFORE_MIB, before, Figure.HEAP_MIB, LiveHeap.now(trial));
    }

    private void awaitWaiting(int events) throws SQLException, InterruptedException {
        long waiting = 0;
        long progressed = System.nanoTime();
        while (waiting < events && System.nanoTime() - progressed < Trial.STALL.toNanos()) {
            Thread.sleep(COUNT_INTERVAL_MILLIS);
            long count = Long.parseLong(trial.database().text(STORED));
            if (count > waiting) {
                waiting = count;
                progressed = System.nanoTime();
                progress.accept("held: " + waiting + " of " + events + " events");
            }
        }
        waiting = Long.parseLong(trial.database().text("SELECT count(*) FROM outbox_cdc.outbox_waiting"));
        if (waiting != events) {
            throw new StackException("outbox_waiting has " + waiting + " of " + events
                    + " events. Check the free disk space, and rerun with --work-folder to keep the logs.");
        }
    }
}
