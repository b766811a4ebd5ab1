package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackWorker;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** A load on a running pipeline, the faults done to it, and the ledger that judges. */
final class Trial implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration LONG = Duration.ofSeconds(10);
    /** A task says FAILED until the worker has come to start it, and each further request would stop it again. */
    private static final Duration BETWEEN_RESTARTS = Duration.ofSeconds(10);
    /** Each look is two requests, which take their time from the worker that is measured. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(20);

    private final LocalStack stack;
    private final String name;
    private final Profile profile;
    private final double transactionsPerSecond;
    private final long seed = Long.getLong("outbox.faults.seed", 1);
    private final Ledger ledger = new Ledger();
    private final FlowWatch flow = new FlowWatch();
    private final EventReader reader;
    private final Optional<Load> load;
    private final List<Duration> recoveries = new ArrayList<>();
    private final long begin = System.nanoTime();
    private final Map<Long, Long> arrivalsBySecond = new ConcurrentHashMap<>();
    private int faults;
    private long sequence;
    private int taskRestarts;
    private long nextLook = begin;
    private boolean monitored;
    private volatile boolean lettersAreFinal = true;

    private Trial(LocalStack stack, String name, Profile profile, double transactionsPerSecond) throws SQLException {
        this.stack = stack;
        this.name = name;
        this.profile = profile;
        this.transactionsPerSecond = transactionsPerSecond;
        this.reader = EventReader.start(stack.bootstrapServers(), this::arrived);
        this.load = transactionsPerSecond > 0
                ? Optional.of(Load.start(stack.postgres(), ledger, flow, transactionsPerSecond, seed))
                : Optional.empty();
    }

    /** Starts the load and waits until its events flow. */
    static Trial start(LocalStack stack, String name, Profile profile, double transactionsPerSecond)
            throws SQLException {
        Trial trial = startBeforeEventsFlow(stack, name, profile, transactionsPerSecond);
        try {
            trial.awaitFlow();
            return trial;
        } catch (RuntimeException e) {
            trial.close();
            throw e;
        }
    }

    /** Starts the load on a pipeline that does not deliver yet. */
    static Trial startBeforeEventsFlow(LocalStack stack, String name, Profile profile, double transactionsPerSecond)
            throws SQLException {
        Trial trial = new Trial(stack, name, profile, transactionsPerSecond);
        System.out.printf("%s, %s: seed %d%n", name, profile.label(), trial.seed);
        trial.flow.faultBegins();
        trial.flow.faultIsOver();
        return trial;
    }

    /** Without a load: the test writes rows itself, and tells the ledger of them by {@link #committed}. */
    static Trial withoutLoad(LocalStack stack, String name, Profile profile) throws SQLException {
        return new Trial(stack, name, profile, 0);
    }

    /** Notes the ids that a transaction of the test has committed, in the order of its statements. */
    void committed(Aggregate aggregate, List<UUID> ids) {
        for (UUID id : ids) {
            ledger.committed(id, aggregate, ++sequence);
        }
    }

    /** Commits an event that becomes a dead letter. It counts as outstanding until a redrive delivers it in its place. */
    UUID writeForRedrive(Aggregate aggregate, String text, String headers) throws SQLException {
        lettersAreFinal = false;
        return load.orElseThrow().write(aggregate, text, headers);
    }

    /** What all that is random in this trial begins with. */
    long seed() {
        return seed;
    }

    /** How many events the writers have committed so far; it judges them all, so it is not for polling. */
    long written() {
        return ledger.verdict().committed();
    }

    /** How much of what is committed has not arrived so far. */
    long outstanding() {
        return ledger.outstanding();
    }

    /** From now on the trial restarts no task, which would hide a monitor that does not. */
    void leaveRestartsToTheMonitor() {
        monitored = true;
    }

    /** A fault after which nothing is waited for. */
    void hurt(Fault fault) throws Exception {
        faults++;
        fault.happen();
    }

    /** Hurts the pipeline and waits until it has come to its pace again. */
    void fault(Fault fault) throws Exception {
        hurtAndAwaitFlow(fault);
        awaitOutstandingBelow((long) transactionsPerSecond);
    }

    /** Hurts the pipeline and waits until events flow that were committed afterwards; a backlog may be left. */
    void hurtAndAwaitFlow(Fault fault) throws Exception {
        faults++;
        flow.faultBegins();
        fault.happen();
        flow.faultIsOver();
        try {
            awaitFlow();
        } catch (ConditionTimeoutException e) {
            keepLogs();
            throw e;
        }
        Duration recovery = flow.recovery().orElseThrow();
        recoveries.add(recovery);
        if (recovery.compareTo(LONG) > 0) {
            keepLogs();
        }
    }

    /**
     * Waits for as long as the backlog shrinks: how fast it does is the machine's matter.
     *
     * @throws ConditionTimeoutException when it has not become smaller for {@link #PATIENCE}
     */
    void awaitOutstandingBelow(long events) {
        long least = Long.MAX_VALUE;
        while (least >= events) {
            long before = least;
            least = Awaitility.await(name + ": the backlog shrinks")
                    .pollInterval(POLL)
                    .atMost(PATIENCE)
                    .until(
                            () -> {
                                restartAFailedTask();
                                return ledger.outstanding();
                            },
                            left -> left < before);
        }
    }

    private void keepLogs() throws IOException {
        Path folder = TestHome.path().resolve("integration-tests/target/fault-logs");
        Files.createDirectories(folder);
        List<StackProcess> parts = new ArrayList<>(stack.brokers());
        stack.workers().forEach(worker -> parts.add(worker.process()));
        for (StackProcess part : parts) {
            String file = "%s-%s-%d-%s.log"
                    .formatted(name, profile.label(), recoveries.size(), part.name())
                    .replaceAll("[^\\w.]+", "-");
            Files.copy(part.log(), folder.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Ends the load and waits until all of it has arrived; what is missing when nothing came for {@link #PATIENCE} is lost. */
    Outcome finish() throws InterruptedException {
        load.ifPresent(Load::close);
        double loadSeconds = (System.nanoTime() - begin) / 1e9;
        awaitAll();
        if (!reader.awaitCaughtUp(PATIENCE)) {
            throw new IllegalStateException(
                    name + ": the topics could not be read to their end, so nothing is proved.");
        }
        Verdict verdict = ledger.verdict();
        // A backlog drains twice as fast in a warm worker as on average, and a fault can meet it then.
        double rate = load.isPresent()
                ? verdict.committed() / loadSeconds
                : arrivalsBySecond.values().stream().max(Long::compare).orElse(0L);
        Outcome outcome = new Outcome(name, profile, faults, taskRestarts, rate, verdict, recoveries);
        FaultTable.add(outcome);
        return outcome;
    }

    private void awaitAll() {
        try {
            awaitOutstandingBelow(1);
        } catch (ConditionTimeoutException e) {
            System.out.println(
                    name + ": " + ledger.outstanding() + " events are missing, and none came for " + PATIENCE);
        }
    }

    @Override
    public void close() {
        load.ifPresent(Load::close);
        reader.close();
    }

    /** Waits until an event arrives whose COMMIT was sent after this call. */
    void awaitFlowFromNowOn() {
        flow.faultBegins();
        flow.faultIsOver();
        awaitFlow();
    }

    private void awaitFlow() {
        Awaitility.await(name + ": events flow").atMost(PATIENCE).until(() -> {
            restartAFailedTask();
            return flow.recovery().isPresent();
        });
    }

    /** What a watch would do, counted. Connect itself leaves a failed task as it is. */
    private void restartAFailedTask() {
        if (monitored || System.nanoTime() - nextLook < 0) {
            return;
        }
        nextLook = System.nanoTime() + BETWEEN_LOOKS.toNanos();
        Optional<StackWorker> worker = stack.workers().stream()
                .filter(each -> each.process().isAlive() && each.rest().isReady())
                .findFirst();
        Optional<ReportedState> status = worker.flatMap(ready -> ready.rest().status(OutboxPipeline.CONNECTOR));
        if (status.isPresent() && status.get().hasFailed()) {
            System.out.println(name + ": " + status.get().tasks());
            nextLook = System.nanoTime() + BETWEEN_RESTARTS.toNanos();
            try {
                new ConnectClient(worker.get().url(), Optional.empty(), Optional.empty(), ConnectReader.TIMEOUT)
                        .restart(OutboxPipeline.CONNECTOR, false);
                taskRestarts++;
            } catch (ConnectRestException e) {
                // The next look tries again.
                System.out.println(name + ": " + e.getMessage());
            }
        }
    }

    private void arrived(ArrivedEvent event) {
        arrivalsBySecond.merge(Duration.ofNanos(System.nanoTime() - begin).toSeconds(), 1L, Long::sum);
        event.id().ifPresent(id -> {
            if (event.deadLetterReason().isPresent()) {
                if (lettersAreFinal) {
                    ledger.seenAsDeadLetter(id);
                }
            } else {
                ledger.seen(id);
                flow.arrived(id);
            }
        });
    }

    /** Something bad that happens to the pipeline, and its end. */
    @FunctionalInterface
    interface Fault {
        void happen() throws Exception;
    }
}
