package io.outboxcdc.monitor;

import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.service.Daemons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs a monitor that started before its connector could be found. If that turns out to have another name, it restarts the monitor,
 * whose readers and jobs are all bound to the name. The state file carries the history over.
 */
final class LateDiscovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LateDiscovery.class);

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("slot-monitor-discovery"));
    private final Configuration given;
    private Optional<SlotMonitor> monitor;

    /** Takes over {@code running}, which was started with the given configuration. */
    LateDiscovery(SlotDiscovery discovery, SlotMonitor running) {
        this.given = discovery.given();
        this.monitor = Optional.of(running);
        LOG.info(
                "Kafka Connect did not provide the connector's slot name. Until the next start, only the default slot can be compared with its connector."
                        + " If your connector has another name, export it as OUTBOX_CONNECTOR.");
        long millis = 3 * given.sampleInterval().toMillis();
        Future<?> unused = timer.scheduleWithFixedDelay(
                () -> discovery.find().ifPresent(this::adopt), millis, millis, TimeUnit.MILLISECONDS);
    }

    private synchronized void adopt(Configuration found) {
        Set<String> connectors = found.clusters().get(0).connectors();
        Set<String> assumed = given.clusters().get(0).connectors();
        if (timer.isShutdown()
                || connectors.stream()
                        .allMatch(name -> assumed.contains(Shard.of(name).base()))) {
            timer.shutdown();
            return;
        }
        stopMonitor();
        try {
            monitor = Optional.of(SlotMonitor.start(found));
            LOG.info(
                    "Found connector {}. The slot monitor runs at {}",
                    connectors,
                    monitor.get().url());
            timer.shutdown();
        } catch (IOException | RuntimeException e) {
            LOG.error("Failed to restart the monitor for connector {}. Retrying.", connectors, e);
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        stopMonitor();
    }

    private void stopMonitor() {
        monitor.ifPresent(SlotMonitor::close);
        monitor = Optional.empty();
    }
}
