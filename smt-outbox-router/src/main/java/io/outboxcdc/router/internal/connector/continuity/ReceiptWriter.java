package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.acks.TopicMarks;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps one stream's receipt in the database, where it survives whatever happens to Kafka. The position is recorded at the start and
 * the stop, and with {@link #recordAhead}. In between, a thread of its own checks Kafka and records the acknowledged offsets.
 * Thread-safe.
 */
final class ReceiptWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ReceiptWriter.class);
    private static final long FIRST_CHECK_SECONDS = 1;
    private static final long INTERVAL_SECONDS = 5;
    private static final long IDLE_SECONDS = 2;

    /** How long a predecessor that has not stopped may be merely frozen. The limit lets an idle pipeline end its writes. */
    private static final Duration LONGEST_FREEZE = Duration.ofHours(1);

    /** What a receipt records. It omits the heartbeat topic's offsets, so that an idle pipeline writes nothing. */
    private record Content(
            long position, Map<String, ?> offset, Map<String, TopicMarks> marks, Optional<String> lossJson) {}

    private final StreamSettings settings;
    private final StartCheck check;
    private final String heartbeatPrefix;
    private final ReceiptJson.Author author;
    private final Optional<LossDetector> detector;
    private final Optional<IdleAcks> idle;
    private final ScheduledExecutorService executor;
    private final long createdNanos = System.nanoTime();
    private final boolean recordsAhead;
    private volatile long position;
    private Optional<Content> written = Optional.empty();
    private Optional<Content> atStop = Optional.empty();
    private boolean failing;

    ReceiptWriter(
            StartCheck check,
            ReceiptJson.Author author,
            Optional<LossDetector> detector,
            Optional<IdleAcks.Store> entry) {
        settings = check.settings();
        Map<String, String> options = settings.options().all();
        String named = options.getOrDefault("topic.heartbeat.name", "");
        heartbeatPrefix =
                named.isBlank() ? options.getOrDefault("topic.heartbeat.prefix", "__debezium-heartbeat") + "." : named;
        this.check = check;
        this.author = author;
        this.detector = detector;
        idle = entry.filter(store -> !(isWritable() && check.registry().takesReceipts()))
                .flatMap(
                        store -> detector.map(kafka -> new IdleAcks(kafka, this::hasEvents, store, Clock.systemUTC())));
        recordsAhead = !author.exactlyOnce()
                && detector.isPresent()
                && isWritable()
                && check.registry().takesReceipts()
                // Without this, a later position could be written to another server.
                && !check.server().startedAt().isEmpty()
                && predecessorMayWake();
        // Reading the entry can block, which must not delay the checks.
        executor = Executors.newScheduledThreadPool(
                idle.isPresent() ? 2 : 1, new DaemonThreads("outbox-receipt-" + settings.slot()));
        labelOffsetsSince(Map.of());
    }

    /**
     * Writes the first receipt and schedules its updates. Call it once the stream is known to read the server that the start
     * check examined.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // stop() cancels it
    synchronized void start(Session session, long start) throws SQLException {
        position = start;
        if (isWritable()) {
            write(session, content(position, Map.of()));
        }
        if (detector.isPresent() && !executor.isShutdown()) {
            executor.scheduleWithFixedDelay(this::refresh, FIRST_CHECK_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
            if (idle.isPresent()) {
                executor.scheduleWithFixedDelay(this::refreshIdle, IDLE_SECONDS, IDLE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /**
     * Records a position that is about to be confirmed, while a predecessor may wake. With at-least-once, nothing fences its older
     * offset. If this task then crashes, only the receipt shows that the slot has skipped nothing.
     */
    void recordAhead(long confirmed) {
        if (recordsAhead
                && confirmed > position
                && System.nanoTime() - createdNanos < LONGEST_FREEZE.toNanos()
                && !executor.isShutdown()) {
            detector.orElseThrow().checkBriefly();
            position = confirmed;
            writeUnlessStopped(content(confirmed, Map.of()));
        }
    }

    /** Only a task that has stopped leaves its offset in the receipt. */
    private boolean predecessorMayWake() {
        return check.server()
                .registration()
                .flatMap(SlotRow::receipt)
                .filter(receipt -> ReceiptJson.of(receipt).offset().isEmpty())
                .isPresent();
    }

    /** Whether the slot is registered, but this stream cannot keep a receipt for it. */
    boolean lacksReceipt() {
        return check.server().registration().isPresent()
                && (detector.isEmpty()
                        || check.server().standby()
                        || !check.registry().takesReceipts());
    }

    /**
     * Ends the updates and writes the final receipt. A failed write of the same receipt is not retried, because a stopping task
     * has little time. With a position of 0, it writes only if Kafka has lost records.
     */
    void stop(long position, Map<String, ?> offset) {
        if (!executor.isShutdown()) {
            executor.shutdown();
            idle.ifPresent(IdleAcks::stop);
            detector.filter(kafka -> position != 0 && isWritable()).ifPresent(LossDetector::checkBriefly);
        }
        Content content = content(position, offset);
        synchronized (this) {
            if ((position != 0 || content.lossJson.isPresent()) && !atStop.equals(Optional.of(content))) {
                atStop = Optional.of(content);
                writeAtStop(content);
            }
        }
    }

    /**
     * The acknowledgement label for an at-least-once offset, which Connect reads after its records are acknowledged. Empty with
     * exactly-once, where the producer adds the label.
     */
    String acksLabel() {
        return detector.filter(kafka -> !author.exactlyOnce())
                .map(kafka -> kafka.label().text(kafka.ends(false)))
                .orElse("");
    }

    private void labelOffsetsSince(Map<String, TopicMarks> receipt) {
        // Without a receipt in the database, the label lists every partition until IdleAcks has stored them.
        AcksLabel label = new AcksLabel(this::hasEvents, check.registry().takesReceipts() ? receipt : Map.of());
        detector.ifPresent(kafka -> kafka.labelWith(label));
    }

    private boolean hasEvents(String topic) {
        return !topic.startsWith(heartbeatPrefix);
    }

    private void refreshIdle() {
        try {
            idle.orElseThrow().refresh();
        } catch (RuntimeException e) {
            LOG.debug(
                    "Cannot store the idle partitions of slot {} separately. The offsets list them.",
                    settings.slot(),
                    e);
        }
    }

    private void refresh() {
        try {
            detector.orElseThrow().check();
            Content content = content(position, Map.of());
            if (!executor.isShutdown() && check.registry().takesReceipts() && needsWrite(content)) {
                writeUnlessStopped(content);
            }
        } catch (RuntimeException e) {
            if (!executor.isShutdown()) {
                LOG.warn("Cannot check that Kafka still has the events of slot {}. Retrying.", settings.slot(), e);
            }
        }
    }

    /** Logs in outside the lock, for which a stopping task waits. */
    private void writeUnlessStopped(Content content) {
        try (Session session = Session.background(settings, Session.NAME)) {
            synchronized (this) {
                if (!executor.isShutdown() && content.position >= position) {
                    writeOnSameServer(session, content);
                }
            }
        } catch (SQLException e) {
            warn(e);
        }
    }

    private void writeAtStop(Content content) {
        if (needsWrite(content)) {
            try (Session session = Session.impatient(settings)) {
                writeOnSameServer(session, content);
            } catch (SQLException e) {
                warn(e);
            }
        }
    }

    private synchronized boolean needsWrite(Content content) {
        String server = check.server().startedAt();
        // If the server cannot be identified, a failover may have happened, so only the start position is safe to
        // record.
        boolean unsafe = server.isEmpty() && !content.offset.isEmpty() && content.lossJson.isEmpty();
        return isWritable() && !unsafe && !written.equals(Optional.of(content));
    }

    private void writeOnSameServer(Session session, Content content) throws SQLException {
        if (content.lossJson.isPresent()
                || new ServerReader(session).startedAt().equals(check.server().startedAt())) {
            write(session, content);
        }
    }

    private void write(Session session, Content content) throws SQLException {
        try {
            if (content.lossJson.isPresent()) {
                SlotRow registration = check.server().registration().orElseThrow();
                check.registry().recordLoss(session, settings.slot(), registration, content.lossJson.get());
                check.registry().markReplayPending(session, settings.slot(), registration);
            } else {
                Map<String, TopicMarks> marks = marks();
                String receipt = ReceiptJson.text(author, content.position, content.offset, marks);
                check.registry()
                        .recordDelivered(session, settings.slot(), content.position, receipt, written.isEmpty());
                labelOffsetsSince(marks);
            }
            written = Optional.of(content);
            failing = false;
        } catch (SQLException e) {
            if (session.jdbc().isClosed()) {
                throw e;
            }
            warn(e);
        }
    }

    private synchronized void warn(SQLException e) {
        if (!failing) {
            LOG.warn(
                    "Cannot record the position of slot {} in the database (SQLSTATE {}). Until that succeeds, only the stored offset has it.",
                    settings.slot(),
                    e.getSQLState());
        }
        failing = true;
    }

    private boolean isWritable() {
        return check.server().registration().isPresent() && !check.server().standby();
    }

    private Content content(long position, Map<String, ?> offset) {
        Map<String, TopicMarks> events = new HashMap<>(marks());
        events.keySet().removeIf(topic -> !hasEvents(topic));
        Optional<String> lossJson = detector.flatMap(
                kafka -> kafka.loss().map(loss -> ReceiptJson.loss(author.cluster(), loss, kafka.shortfalls())));
        return new Content(position, offset, events, lossJson);
    }

    private Map<String, TopicMarks> marks() {
        return detector.map(LossDetector::marks).orElse(Map.of());
    }
}
