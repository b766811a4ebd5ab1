package io.outboxcdc.sql.internal.task;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What both the task and the tools conclude from an offset. A missing key is normal: any release, or Debezium, may have stored it. */
public record OffsetFacts(Map<String, ?> offset) {

    public Optional<String> systemId() {
        return Optional.of(OffsetKey.SYSTEM_ID.text(offset).replace(ListPosition.UNFINISHED, ""))
                .filter(id -> !id.isEmpty());
    }

    public boolean isOfAnotherSystem(String systemId) {
        return !systemId().orElse(systemId).equals(systemId);
    }

    /** The LSN of the last message; empty if the stream has read none. */
    public Optional<Long> lastMessage() {
        return OffsetKey.PROCESSED
                .findNumber(offset)
                .or(() -> OffsetKey.QUIET_SINCE
                        .findNumber(offset)
                        .filter(since -> OffsetKey.QUIET_AFTER_MESSAGE.isTrue(offset)));
    }

    /** Whether an initial snapshot has to be repeated. Debezium does not repeat one that a signal asked for. */
    public boolean isOfUnfinishedSnapshot() {
        return Set.of("INITIAL", "true").contains(OffsetKey.SNAPSHOT.text(offset))
                && !OffsetKey.LAST_SNAPSHOT_ROW.isTrue(offset)
                && !OffsetKey.SNAPSHOT_COMPLETED.isTrue(offset);
    }

    public Set<Safeguard> safeguardsOff() {
        List<String> names = List.of(OffsetKey.SAFEGUARDS_OFF.text(offset).split(",", -1));
        return Stream.of(Safeguard.values())
                .filter(each -> names.contains(each.name())
                        || (each == Safeguard.GAP_DETECTION && OffsetKey.SLOT_MAY_LEAD.isIn(offset)))
                .collect(Collectors.toUnmodifiableSet());
    }
}
