package io.outboxcdc.sql.internal.task;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The offset that a PostgreSQL connector stores with Connect, as the task and the tools read it. A missing {@linkplain OffsetKey key}
 * is normal: any release, or Debezium, may have stored the offset.
 */
public record ConnectorOffset(Map<String, ?> values) {

    /** The end of the last transaction that was sent completely, or a later keepalive; empty before the first. */
    public Optional<Lsn> committed() {
        return lsn(OffsetKey.COMMIT);
    }

    /** The last message that was sent completely; empty if the stream has read none. */
    public Optional<Lsn> processed() {
        return lsn(OffsetKey.PROCESSED)
                .or(() -> lsn(OffsetKey.QUIET_SINCE).filter(since -> OffsetKey.QUIET_AFTER_MESSAGE.isTrue(values)));
    }

    /** The last change that was sent. */
    public Optional<Lsn> latest() {
        return lsn(OffsetKey.LSN);
    }

    public Optional<Lsn> farthest() {
        return Stream.of(committed(), processed(), latest())
                .flatMap(Optional::stream)
                .max(Lsn::compareTo);
    }

    public Optional<Lsn> lsn(OffsetKey key) {
        return key.findNumber(values).map(Lsn::new);
    }

    /** When the transaction of the last change was committed. */
    public Optional<Instant> time() {
        return OffsetKey.COMMIT_TIME.findNumber(values).map(micros -> Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
    }

    /** Stored only by a task that checks continuity. */
    public Optional<Long> timeline() {
        return OffsetKey.TIMELINE.findNumber(values).filter(timeline -> timeline > 0);
    }

    /** Whether it was stored before the promotion that began this timeline. */
    public boolean precedes(long serverTimeline) {
        return timeline().filter(stored -> stored < serverTimeline).isPresent();
    }

    /** Before 0.13.0, an offset inside a recovery list had a suffix here. */
    public Optional<String> systemId() {
        return Optional.of(OffsetKey.SYSTEM_ID.text(values).replace("+list", ""))
                .filter(id -> !id.isEmpty());
    }

    public boolean isOfAnotherSystem(String systemId) {
        return !systemId().orElse(systemId).equals(systemId);
    }

    /** The slot that the offset was read from, if it is known to differ from the given one. */
    public Optional<String> slotOtherThan(String slot) {
        return Optional.of(OffsetKey.SLOT.text(values)).filter(name -> !name.isEmpty() && !name.equals(slot));
    }

    /** Whether the task that stored it allowed the slot to pass it. */
    public boolean slotMayLead() {
        return OffsetKey.SLOT_MAY_LEAD.isIn(values);
    }

    /** The transaction with which the connector first streamed. */
    public Optional<Long> publishedSince() {
        return OffsetKey.PUBLISHED_SINCE.findNumber(values);
    }

    /**
     * The acknowledgements that this offset lists. Empty if the offset's stream is older than {@code receiptStream}, because the
     * receipt either includes those acknowledgements or has dropped them after a recovery.
     */
    public String acksSince(String receiptStream) {
        return OffsetKey.STREAM.text(values).compareTo(receiptStream) >= 0 ? OffsetKey.ACKS.text(values) : "";
    }

    /** Differs between two offsets if the task has moved. A restart alone changes only other keys. */
    public List<?> progress() {
        long listed = OffsetKey.LIST_PUBLISHED.number(values);
        return List.of(committed(), processed(), latest(), time(), timeline(), systemId(), listed);
    }

    /** A copy at a later position, without the keys that may have changed on the way. */
    public ConnectorOffset movedTo(Lsn position) {
        Map<String, Object> moved = new HashMap<>(values);
        Stream.of(OffsetKey.COMMIT, OffsetKey.PROCESSED, OffsetKey.LSN)
                .forEach(key -> key.put(moved, position.position()));
        Stream.of(OffsetKey.COMMIT_TIME, OffsetKey.LIST_EVENTS, OffsetKey.PUBLISHED_SINCE)
                .forEach(key -> key.removeFrom(moved));
        return new ConnectorOffset(moved);
    }

    /** Whether an initial snapshot has to be repeated. Debezium does not repeat one that a signal asked for. */
    public boolean isOfUnfinishedSnapshot() {
        return Set.of("INITIAL", "true").contains(OffsetKey.SNAPSHOT.text(values))
                && !OffsetKey.LAST_SNAPSHOT_ROW.isTrue(values)
                && !OffsetKey.SNAPSHOT_COMPLETED.isTrue(values);
    }

    public Set<Safeguard> safeguardsOff() {
        List<String> names = List.of(OffsetKey.SAFEGUARDS_OFF.text(values).split(",", -1));
        return Stream.of(Safeguard.values())
                .filter(each -> names.contains(each.name()) || (each == Safeguard.GAP_DETECTION && slotMayLead()))
                .collect(Collectors.toUnmodifiableSet());
    }
}
