package io.outboxcdc.demo.run;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.report.LiveTable;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.stack.LocalStack;
import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Writes, reads, prints and verifies the events of one demo on a running pipeline. */
public final class DemoRun {

    /** Waits for the user to stop the demo. */
    @FunctionalInterface
    public interface EndRequest {
        /** Waits for a request to stop, and returns false on timeout. */
        boolean await(Duration atMost) throws InterruptedException;
    }

    /** The time limit for reading the records that are already in Kafka. */
    private static final Duration READING = Duration.ofSeconds(30);

    /** The number of received records to remember: about 50 MB, or hours at the default rate. */
    private static final int SIGHTINGS_KEPT = 50_000;

    private static final Duration TICK = Duration.ofMillis(50);

    private final Instant commandStart;
    private final long events;
    private final double rate;
    private final PrintWriter out;
    private final LiveTable table;
    private final Ledger ledger;
    private final CommitClock clock = new CommitClock();
    private final AtomicReference<@Nullable Instant> firstEvent = new AtomicReference<>();
    private final AtomicLong lastArrivalNanos = new AtomicLong();

    private volatile Optional<FutureTask<Boolean>> tour = Optional.empty();
    private boolean interrupted;
    private boolean readToTheEnd;

    /**
     * Prepares a run.
     *
     * @param commandStart the origin of the time to the first event
     * @param events how many to write; empty for no limit
     * @param rate transactions per second
     */
    public DemoRun(Instant commandStart, OptionalLong events, double rate, PrintWriter out) {
        this.commandStart = commandStart;
        this.events = events.orElse(Long.MAX_VALUE);
        this.ledger = events.isPresent() ? new Ledger() : Ledger.forgetting(SIGHTINGS_KEPT);
        this.rate = rate;
        this.out = out;
        this.table = new LiveTable(out, LocalDate.now(ZoneId.systemDefault()));
    }

    /**
     * Runs until all events have arrived, delivery stalls or the user stops it. Returns whether the verdict is clean.
     *
     * @param exit whether to return once all events have arrived
     * @throws CommandFailure if an existing pipeline delivers nothing for a minute
     */
    public boolean on(DemoPipeline pipeline, boolean exit, EndRequest end) throws InterruptedException, SQLException {
        lastArrivalNanos.set(System.nanoTime());
        try (DemoSchema schema = DemoSchema.create(pipeline.database());
                EventReader reader = EventReader.start(
                        pipeline.kafka(),
                        EventTopics.shipped(),
                        !pipeline.shared(),
                        event -> arrived(event, pipeline))) {
            try (OrderWriters writers =
                    OrderWriters.start(pipeline.database(), ledger, clock, events, rate, pipeline.outages(exit))) {
                interrupted = !writeAndRead(pipeline, writers, reader, exit, end);
            }
            if (!interrupted) {
                readToTheEnd = reader.awaitCaughtUp(READING);
            }
        }
        tellWhatTheLineLeavesOut(ledger.verdict());
        return verdictIsClean();
    }

    /** Like {@link #on}, but narrates faults instead of printing events, and writes until the last fault is repaired. */
    boolean withFaults(LocalStack stack, Consumer<String> told, EndRequest end)
            throws InterruptedException, SQLException {
        FutureTask<Boolean> faults = new FutureTask<>(() -> {
            new FaultTour(stack, ledger, out).run();
            return true;
        });
        tour = Optional.of(faults);
        Thread thread = Daemons.named("outbox-demo-faults").newThread(faults);
        thread.start();
        try {
            boolean clean = on(DemoPipeline.own(stack, told), true, end);
            return interrupted ? clean : faults.get() && clean;
        } catch (ExecutionException e) {
            throw new CommandFailure(
                    "the demo failed: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        } finally {
            faults.cancel(true);
            thread.join(READING.toMillis());
        }
    }

    /** Whether any event has arrived. Thread-safe. */
    public boolean hasSeenAnEvent() {
        return firstEvent.get() != null;
    }

    /** The last line of the demo. */
    public String verdictLine() {
        Verdict verdict = ledger.verdict();
        Instant first = firstEvent.get();
        return String.format(
                Locale.ROOT,
                "%d events: %d lost, %d duplicated, %d out of order; %s",
                verdict.committed(),
                interrupted ? 0 : verdict.lost(),
                verdict.duplicated(),
                verdict.outOfOrder(),
                first == null
                        ? interrupted ? "no event had arrived yet" : "no event arrived"
                        : String.format(
                                Locale.ROOT,
                                "first event after %.1f s",
                                Duration.between(commandStart, first).toMillis() / 1000.0));
    }

    /** Returns true once all events have arrived, and false if interrupted. It also returns if nothing arrives for a long time. */
    private boolean writeAndRead(
            DemoPipeline pipeline, OrderWriters writers, EventReader reader, boolean exit, EndRequest end)
            throws InterruptedException {
        DeliveryWatch watch = new DeliveryWatch(() -> StallDiagnosis.on(pipeline), pipeline.told(), System.nanoTime());
        while (!end.await(TICK)) {
            reader.check();
            if (tour.filter(FutureTask::isDone).isPresent()) {
                writers.finish();
            }
            boolean allWritten = writers.await(Duration.ofMillis(1));
            long outstanding = ledger.outstanding();
            boolean silent = watch.isSilent(outstanding, lastArrivalNanos.get(), System.nanoTime());
            if (silent && pipeline.shared() && !hasSeenAnEvent()) {
                throw new CommandFailure("%d events were written, and none has arrived within %d s. %s"
                        .formatted(outstanding, DeliveryWatch.PATIENCE.toSeconds(), StallDiagnosis.on(pipeline)));
            }
            watch.tell(outstanding);
            if (allWritten && exit && (outstanding == 0 || silent)) {
                return true;
            }
        }
        return false;
    }

    private void arrived(ArrivedEvent event, DemoPipeline pipeline) {
        OptionalLong latency = clock.latencyMillis(event);
        if (latency.isPresent()) {
            firstEvent.compareAndSet(null, Instant.now());
        }
        if (latency.isPresent() || !pipeline.shared()) {
            lastArrivalNanos.set(event.receivedNanos());
        }
        if (tour.isEmpty()) {
            event.id().ifPresent(event.deadLetterReason().isPresent() ? ledger::seenAsDeadLetter : ledger::seen);
            table.print(LocalDateTime.now(ZoneId.systemDefault()), event, latency);
        } else if (event.deadLetterReason().isEmpty()) {
            // The tour's dead letter counts as lost until its redrive arrives.
            event.id().ifPresent(ledger::seen);
        }
    }

    private boolean verdictIsClean() {
        Verdict verdict = ledger.verdict();
        boolean nothingWrong = verdict.duplicated() == 0
                && verdict.outOfOrder() == 0
                && verdict.deadLettered() == 0
                && verdict.phantoms() == 0;
        return interrupted ? nothingWrong : readToTheEnd && verdict.clean();
    }

    private void tellWhatTheLineLeavesOut(Verdict verdict) {
        if (interrupted && verdict.lost() > 0) {
            out.println(verdict.lost() + " events were still pending when the demo stopped.");
        }
        if (!interrupted && !readToTheEnd) {
            out.println("The topics could not be read to their end, so a duplicate may have been missed.");
        }
        if (verdict.deadLettered() > 0) {
            out.println(verdict.deadLettered() + " events went to the dead-letter topic.");
        }
        if (verdict.phantoms() > 0) {
            out.println(verdict.phantoms() + " events of rolled-back transactions arrived.");
        }
    }
}
