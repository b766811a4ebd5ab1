package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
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

    /**
     * Adds the list to an offset. The result is a view, because every record has an offset and Connect reads only the last of a
     * batch.
     */
    public Map<String, ?> labelled(Map<String, ?> offset) {
        String names = label;
        if (names.isEmpty()) {
            return offset;
        }
        return new AbstractMap<String, Object>() {
            @Override
            public Set<Map.Entry<String, Object>> entrySet() {
                Map<String, Object> all = new HashMap<>(offset);
                OffsetKey.SAFEGUARDS_OFF.put(all, names);
                return Collections.unmodifiableMap(all).entrySet();
            }
        };
    }

    private void updateLabel() {
        label = off.stream().map(Safeguard::name).collect(Collectors.joining(","));
    }
}
