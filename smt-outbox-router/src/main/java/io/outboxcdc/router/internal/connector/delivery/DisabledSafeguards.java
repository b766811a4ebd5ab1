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
    private String label = "";

    public void add(Safeguard safeguard, String cause) {
        if (off.add(safeguard)) {
            LOG.warn(
                    "SAFEGUARD_OFF: {} is off ({}), so {}. {}",
                    safeguard,
                    cause,
                    safeguard.consequence(),
                    safeguard.fix());
            updateLabel();
        }
    }

    public void remove(Safeguard safeguard) {
        if (off.remove(safeguard)) {
            updateLabel();
        }
    }

    /** The list for the offsets; empty while all are on. */
    public String label() {
        return label;
    }

    private void updateLabel() {
        label = off.stream().map(Safeguard::name).collect(Collectors.joining(","));
    }
}
