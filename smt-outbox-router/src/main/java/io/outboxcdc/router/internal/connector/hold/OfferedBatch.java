package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The records of one poll, while Connect passes them through the router in order. A record is known by its <i>step</i>, a number that
 * rises within the stream, and is in one of three states:
 *
 * <ul>
 *   <li><b>Pending</b>, at first: the router decides about it.
 *   <li><b>Held</b>, after {@link #holdFollowersOf}: it follows a dead letter of its key, and waits in PostgreSQL.
 *   <li><b>Postponed</b>, after {@link #postponeFrom}: the next poll returns it again, as pending.
 * </ul>
 *
 * <p>The router drops held and postponed records, and Connect stores no offset for a dropped record. Not thread-safe.
 */
final class OfferedBatch {

    /** What to do with a new dead letter. */
    enum Admission {
        /** Store its hold, and send it. */
        SEND,
        POSTPONE,
        /** Fail the task, because too many aggregates are held. */
        FAIL
    }

    private final List<SourceRecord> records;

    /** The formerly held events that these records carry, by step; empty if the records come from the replication stream. */
    private final Map<Long, Arrival> released;

    private final Set<Long> held = new HashSet<>();
    private @Nullable Map<UUID, List<Arrival>> byKey;
    private OptionalLong firstPostponed = OptionalLong.empty();

    OfferedBatch(List<SourceRecord> records, Map<Long, Arrival> released) {
        this.records = records;
        this.released = released;
    }

    static OfferedBatch ofStream(List<SourceRecord> records) {
        return new OfferedBatch(records, Map.of());
    }

    List<SourceRecord> records() {
        return records;
    }

    boolean isReleasedPage() {
        return !released.isEmpty();
    }

    Optional<Arrival> findReleased(ConnectRecord<?> record) {
        return Optional.ofNullable(released.get(RecordOffset.stepOf(record)));
    }

    /** Whether the record is held or postponed, so that a later poll returns it. */
    boolean withholds(ConnectRecord<?> record) {
        long step = RecordOffset.stepOf(record);
        return isPostponed(step) || (!held.isEmpty() && held.contains(step));
    }

    Verdict decide(ConnectRecord<?> record, Router router) {
        // A released event is already decoded, because the settings may have changed since its row was written.
        Arrival decoded = isReleasedPage() ? released.get(RecordOffset.stepOf(record)) : null;
        return decoded == null ? router.decide(record) : router.decide(decoded.event());
    }

    /**
     * A dead letter that would exceed the limit of held aggregates fails the task only as the first record of a batch. The earlier
     * dead letters are then committed, and can be resolved. The limit does not apply to released events.
     */
    Admission admission(long step, boolean overLimit) {
        if (!overLimit || isReleasedPage()) {
            return Admission.SEND;
        }
        return step == RecordOffset.stepOf(records.get(0)) ? Admission.FAIL : Admission.POSTPONE;
    }

    /** Marks and returns the later events with a dead letter's key that are not held yet. */
    List<Arrival> holdFollowersOf(Arrival letter, Function<SourceRecord, Optional<Arrival>> reader) {
        if (byKey == null) {
            byKey = records.stream()
                    .flatMap(record -> findReleased(record).or(() -> reader.apply(record)).stream())
                    .collect(
                            Collectors.groupingBy(arrival -> arrival.aggregate().key()));
        }
        List<Arrival> followers = new ArrayList<>();
        for (Arrival other : byKey.getOrDefault(letter.aggregate().key(), List.of())) {
            if (other.step() > letter.step() && held.add(other.step())) {
                followers.add(other);
            }
        }
        return followers;
    }

    void postponeFrom(long step) {
        firstPostponed = OptionalLong.of(step);
    }

    /** The last step up to {@code lastOffered} that is not postponed. */
    long lastSendable(long lastOffered) {
        return isPostponed(lastOffered) ? firstPostponed.getAsLong() - 1 : lastOffered;
    }

    /** The postponed records, as the next batch. */
    OfferedBatch postponed() {
        List<SourceRecord> rest = firstPostponed.isEmpty()
                ? List.of()
                : records.stream()
                        .filter(record ->
                                isPostponed(RecordOffset.stepOf(record)) && !held.contains(RecordOffset.stepOf(record)))
                        .toList();
        return new OfferedBatch(rest, released);
    }

    private boolean isPostponed(long step) {
        return firstPostponed.isPresent() && step >= firstPostponed.getAsLong();
    }
}
