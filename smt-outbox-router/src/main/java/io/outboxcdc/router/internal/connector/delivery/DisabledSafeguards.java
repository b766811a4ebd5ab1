package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.Safeguard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Logs the safeguards that a task runs without, and lists them in its offsets. For use by the task's thread. */
public final class DisabledSafeguards {
    private static final Logger LOG = LoggerFactory.getLogger(DisabledSafeguards.class);

    private final Set<Safeguard> off = EnumSet.noneOf(Safeguard.class);

    public void add(Safeguard safeguard, String cause) {
        if (off.add(safeguard)) {
            LOG.warn(
                    "SAFEGUARD_OFF: {} is off ({}), so {}. {}",
                    safeguard,
                    cause,
                    safeguard.consequence(),
                    safeguard.fix());
        }
    }

    public void remove(Safeguard safeguard) {
        off.remove(safeguard);
    }

    /** The list for the offsets; empty while all are on. */
    public String label() {
        return off.stream().map(Safeguard::name).collect(Collectors.joining(","));
    }
}
