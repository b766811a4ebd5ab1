package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.PassedTransactions.Bound;
import io.outboxcdc.sql.internal.task.WalEnd;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Samples the oldest running transaction, and then the WAL position, for one stream's {@link PassedLabel}. It is connected only while
 * the stream has read rows that no sample covers. A failure only leaves the label where it is. Thread-safe.
 */
final class TransactionSampler {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionSampler.class);
    private static final long INTERVAL_SECONDS = 2;

    /**
     * The statement's snapshot precedes its reading of the position. After a failover, the address can lead to another server than the stream's.
     */
    private static final String SAMPLE = """
            SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint AS next, %s AS oldest,
                %s - '0/0' AS lsn, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS micros
            WHERE extract(epoch FROM pg_postmaster_start_time())::text = ?""".formatted(PassedTransactions.OLDEST_RUNNING, WalEnd.SQL);

    /** No transaction from {@code next} on had ended. */
    private record Sample(long next, Bound oldest) {}

    private final StreamSettings settings;
    private final String server;
    private final long routing;
    private final ScheduledExecutorService executor;
    private final AtomicBoolean rowsRead = new AtomicBoolean();
    private volatile Optional<PassedLabel> label = Optional.empty();
    /** For the executor's thread. A login costs the worker and the server enough CPU to delay events. */
    private @Nullable Session connected;

    private long wanted;
    private long covered = -1;
    private boolean failing;

    /** Continues the stored label if the stream resumes exactly at its offset. */
    TransactionSampler(StartCheck check) {
        this.settings = check.settings();
        this.server = check.server().startedAt();
        this.routing = PassedTransactions.routingOf(settings.options().all());
        this.executor =
                Executors.newSingleThreadScheduledExecutor(new DaemonThreads("outbox-sampler-" + settings.slot()));
        boolean maySkip = settings.slotMayLead() || settings.options().toleratesErrors();
        if (maySkip || settings.embedded() || check.server().standby() || server.isEmpty()) {
            executor.shutdown();
        } else if (check.decision() instanceof Decision.Resume resume) {
            label = PassedTransactions.of(check.stored(), routing)
                    .map(passed -> new PassedLabel(passed, resume.position()));
        }
    }

    /** Takes the first sample, and schedules the others. Call it once the stream reads its slot from {@code position}. */
    @SuppressWarnings("FutureReturnValueIgnored") // stop() cancels it
    void start(Session session, long position) throws SQLException {
        if (!executor.isShutdown()) {
            sample(session, position);
            executor.scheduleWithFixedDelay(
                    () -> refresh(position), INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    void polled(List<SourceRecord> records) {
        if (records.stream().anyMatch(record -> Envelope.isChange(record.valueSchema()))) {
            rowsRead.set(true);
        }
    }

    /** Empty before the first sample, unless the stored label continues. */
    Optional<PassedLabel> label() {
        return label;
    }

    void stop() {
        try {
            executor.execute(this::disconnect);
        } catch (RejectedExecutionException alreadyStopped) {
            return;
        }
        executor.shutdown();
    }

    private synchronized void refresh(long position) {
        if (rowsRead.getAndSet(false)) {
            wanted = 0;
        } else if (wanted != 0 && covered >= wanted) {
            disconnect();
            return;
        }
        try {
            if (connected == null) {
                connected = Session.background(settings, Session.NAME);
            }
            sample(connected, position);
            failing = false;
        } catch (SQLException | RuntimeException e) {
            if (!failing && !executor.isShutdown()) {
                LOG.warn("Cannot sample the transactions that slot {} has passed. Retrying.", settings.slot(), e);
            }
            failing = true;
        } finally {
            if (failing || executor.isShutdown()) {
                disconnect();
            }
        }
    }

    private void disconnect() {
        Utils.closeQuietly(connected, "session that samples transactions");
        connected = null;
    }

    private synchronized void sample(Session session, long position) throws SQLException {
        Optional<Sample> found = session.ifAllowed(
                SAMPLE,
                row -> new Sample(
                        row.getLong("next"),
                        new Bound(row.getLong("oldest"), row.getLong("lsn"), row.getLong("micros"))),
                server);
        if (found.isEmpty()) {
            // The server refuses the query, or is another one. Try again only after further rows.
            wanted = covered;
            return;
        }
        Sample sample = found.get();
        if (label.isEmpty()) {
            Bound from = new Bound(sample.next(), position, sample.oldest().micros());
            label = Optional.of(new PassedLabel(new PassedTransactions(from, Bound.ORIGIN, routing), position));
        }
        label.get().add(sample.oldest(), sample.next());
        wanted = wanted <= 0 ? sample.next() : wanted;
        covered = sample.oldest().xid();
    }
}
