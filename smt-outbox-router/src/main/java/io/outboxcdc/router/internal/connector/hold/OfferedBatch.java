package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The records of one poll, while Connect passes them through the router in order. A record is known by its <i>step</i>, a number that
 * rises within the stream, and is in one of four states:
 *
 * <ul>
 *   <li><b>Pending</b>, at first: the router decides about it.
 *   <li><b>Dead letter</b>, after {@link #markHeld}: it is invalid, and has put its aggregate on hold.
 *   <li><b>Held</b>, after the same call: it is a later event of that aggregate, and waits in PostgreSQL.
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

    /**
     * A dead letter at this age of the batch postpones the later records, because each dead letter costs a database commit, and the
     * batch's Kafka transaction must not time out.
     */
    private static final long POSTPONE_AFTER_NANOS = Duration.ofSeconds(2).toNanos();

    private final List<SourceRecord> records;

    /** The formerly held events that these records carry, by step; empty if the records come from the replication stream. */
    private final Map<Long, Arrival> released;

    private final long offeredNanos = System.nanoTime();
    private final Set<Long> held = new HashSet<>();
    private final Map<Long, Verdict.DeadLetter> deadLetters = new HashMap<>();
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

    Verdict decide(ConnectRecord<?> record, Router router) {
        long step = RecordOffset.stepOf(record);
        if (isPostponed(step) || (!held.isEmpty() && held.contains(step))) {
            return new Verdict.Hold(); // in both states: drop the record now, because a later poll returns it
        }
        // Connect applies the SMT again after a failed send. A record that already holds its aggregate must remain a
        // dead letter.
        Optional<Verdict.DeadLetter> earlier = verdict(record);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        // A released event is already decoded, because the settings may have changed since its row was written.
        Arrival decoded = isReleasedPage() ? released.get(step) : null;
        return decoded == null ? router.decide(record) : router.decide(decoded.event());
    }

    Optional<Verdict.DeadLetter> verdict(ConnectRecord<?> record) {
        return deadLetters.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(deadLetters.get(RecordOffset.stepOf(record)));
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

    /** The later events with a dead letter's key that are not held yet. */
    List<Arrival> followersOf(Arrival letter, ChangeReader reader) {
        if (byKey == null) {
            byKey = records.stream()
                    .flatMap(record -> findReleased(record).or(() -> Arrival.of(record, reader)).stream())
                    .collect(
                            Collectors.groupingBy(arrival -> arrival.aggregate().key()));
        }
        return byKey.getOrDefault(letter.aggregate().key(), List.of()).stream()
                .filter(other -> other.step() > letter.step() && !held.contains(other.step()))
                .toList();
    }

    /** Marks a dead letter and the events that it holds, and postpones all later records if the batch has lasted too long. */
    void markHeld(Arrival letter, Verdict.DeadLetter verdict, List<Arrival> followers) {
        deadLetters.put(letter.step(), verdict);
        followers.forEach(follower -> held.add(follower.step()));
        if (System.nanoTime() - offeredNanos > POSTPONE_AFTER_NANOS) {
            postponeFrom(letter.step() + 1);
        }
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
