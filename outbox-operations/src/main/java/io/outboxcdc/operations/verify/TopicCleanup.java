package io.outboxcdc.operations.verify;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a record that was delivered to a topic may not be found there.
 *
 * @param unreadableUntil records up to this time may have expired, or ACLs hide them
 */
public record TopicCleanup(Compaction compaction, Optional<Instant> unreadableUntil) {
    public static final TopicCleanup NONE = new TopicCleanup(Compaction.OFF, Optional.empty());

    /** Unknown without the DESCRIBE_CONFIGS ACL. */
    public enum Compaction {
        OFF,
        UNKNOWN,
        ON
    }

    /** For a record that may be in either topic or partition. */
    public TopicCleanup or(TopicCleanup other) {
        return new TopicCleanup(
                Collections.max(List.of(compaction, other.compaction)),
                Stream.concat(unreadableUntil.stream(), other.unreadableUntil.stream())
                        .max(Comparator.naturalOrder()));
    }
}
