package io.outboxcdc.pipeline.binding;

import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a database shows about the readers of its slots.
 *
 * @param addresses the spellings of {@code host:port} that mean this server to a worker too
 * @param systemIdentifier empty if the server refuses to tell
 * @param timeline 0 if unknown
 * @param slots the logical slots of the database
 * @param registrations the rows of its slot registries, by slot
 */
public record ServerEvidence(
        String database,
        Set<String> addresses,
        Optional<String> systemIdentifier,
        int timeline,
        boolean standby,
        Map<String, Slot> slots,
        Map<String, Registration> registrations,
        Set<String> publications) {

    public record Slot(boolean active, Optional<Lsn> confirmed) {}

    /**
     * A slot's registration.
     *
     * @param connector the one that its receipt names
     * @param sinceStart whether the receipt was written since the server started, and so did not come with a backup
     */
    public record Registration(Lsn position, Optional<String> connector, boolean sinceStart) {}

    /** Whether the slot exists, or is registered. */
    public boolean expects(String slot) {
        return slots.containsKey(slot) || registrations.containsKey(slot);
    }

    boolean isRead(String slot) {
        return Optional.ofNullable(slots.get(slot)).filter(Slot::active).isPresent();
    }

    Optional<Registration> registration(String slot) {
        return Optional.ofNullable(registrations.get(slot));
    }
}
