package io.outboxcdc.monitor;

import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.discovery.SlotDiscovery;
import io.outboxcdc.service.Job;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Runs a monitor whose connectors are discovered. When they change, it restarts the monitor on the same port, because the monitor's
 * readers and jobs are all bound to their names. The state file carries the history over.
 */
public final class DiscoveringMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DiscoveringMonitor.class);

    private final SlotDiscovery discovery;
    private final URI url;
    private final Job search;
    private boolean closed;
    private Configuration configuration;
    private Optional<SlotMonitor> monitor;

    private DiscoveringMonitor(SlotDiscovery discovery) throws IOException {
        this.discovery = discovery;
        this.configuration = discovery.configuration();
        SlotMonitor first = SlotMonitor.start(configuration, Optional.of(discovery), List.of());
        this.monitor = Optional.of(first);
        this.url = first.url();
        this.search = Job.every("slot-monitor-discovery", configuration.sampleInterval(), () -> {
            discovery.searchAgain();
            restartIfOutdated();
        });
    }

    /** Starts as {@link SlotMonitor#start} does, with the saved bindings and those that a first search finds. */
    public static DiscoveringMonitor start(SlotDiscovery discovery) throws IOException {
        Configuration given = discovery.configuration();
        new StateFile(given.stateFile()).read().ifPresent(state -> {
            if (state.allBindings().isEmpty()) {
                discovery.restoreDefault(
                        state.samples().slots().keySet(), state.restarts().keySet());
            }
            state.allBindings().forEach(discovery::restore);
        });
        discovery.searchNow();
        return new DiscoveringMonitor(discovery);
    }

    /** The URL of the status page. */
    public URI url() {
        return url;
    }

    private synchronized void restartIfOutdated() throws IOException {
        if (closed || (monitor.isPresent() && !discovery.outdates(configuration))) {
            return;
        }
        stopMonitor();
        configuration = discovery.configuration().onPort(url.getPort());
        monitor = Optional.of(SlotMonitor.start(configuration, Optional.of(discovery), List.of()));
        LOG.info(
                "Now watching the connectors {}. The slot monitor runs at {}",
                new TreeSet<>(configuration.clusters().get(0).connectors()),
                url);
    }

    @Override
    public synchronized void close() {
        closed = true;
        search.close();
        stopMonitor();
    }

    private void stopMonitor() {
        monitor.ifPresent(SlotMonitor::close);
        monitor = Optional.empty();
    }
}
