package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.service.Daemons;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shows the monitor that the recovery service is running and what it does, by a lock and a {@link ServiceReport} for each slot in an
 * otherwise idle session. Its own thread reconnects, because the next check can be an hour away, or wait for Kafka Connect. Thread-safe.
 */
final class ServicePresence implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("recovery-presence"));
    private final Map<String, String> slotsByConnector = new ConcurrentHashMap<>();
    private final Map<String, ServiceReport> reports = new ConcurrentHashMap<>();
    private final AtomicBoolean started = new AtomicBoolean();

    // Only the thread uses these two.
    private final Set<String> locked = new HashSet<>();
    private @Nullable Connection session;

    /** All slots of one service are in the same database. */
    void announce(DatabaseAddress address, String connector, String slot) {
        slotsByConnector.put(connector, slot);
        reports.putIfAbsent(slot, ServiceReport.WATCHING);
        if (!started.getAndSet(true)) {
            var _ = thread.scheduleWithFixedDelay(() -> renew(address), 0, 5, TimeUnit.SECONDS);
        }
    }

    /** An update about no known connector, such as that Connect is unavailable, concerns every slot. */
    void report(String connector, SlotWatcher.Update update) {
        ServiceReport report = switch (update.state()) {
            case RECOVERING -> new ServiceReport(ServiceReport.Activity.RECOVERING, "");
            case WAITING, RETRYING -> new ServiceReport(ServiceReport.Activity.WAITING, update.message());
            case STREAMING, RECOVERED, INCOMPLETE -> ServiceReport.WATCHING;
        };
        reports.replaceAll(
                (slot, earlier) -> slot.equals(slotsByConnector.getOrDefault(connector, slot)) ? report : earlier);
    }

    @Override
    public void close() {
        thread.execute(this::disconnect);
        thread.shutdown();
    }

    private void renew(DatabaseAddress address) {
        try {
            Connection open = session == null ? RecoverySession.open(address, TIMEOUT) : session;
            session = open;
            if (Sql.isTrue(open, "SELECT pg_is_in_recovery()")) {
                // After a failover, the address may resolve to the new primary.
                disconnect();
                return;
            }
            for (String slot : reports.keySet()) {
                if (locked.add(slot)) {
                    AdvisoryLock.recoveryService(slot).share(open);
                }
            }
            ServiceReport.publish(open, reports);
        } catch (SQLException | RuntimeException e) {
            // The service's checks report an unreachable database.
            disconnect();
        }
    }

    private void disconnect() {
        Connection open = session;
        session = null;
        locked.clear();
        try {
            if (open != null) {
                open.close();
            }
        } catch (SQLException e) {
            // The server releases the locks of a broken session.
        }
    }
}
