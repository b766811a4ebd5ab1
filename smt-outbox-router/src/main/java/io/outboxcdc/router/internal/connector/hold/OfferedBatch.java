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
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The records that Connect is transforming. A dead letter among them holds back its aggregate's later events, and can postpone
 * all later records. Connect stores no offset for a record that a transform drops.
 */
final class OfferedBatch {

    /** Each dead letter costs a database commit, and the batch's Kafka transaction must not time out. */
    private static final long LONGEST_NANOS = Duration.ofSeconds(2).toNanos();

    private final List<SourceRecord> records;

    /** The released events, by step; empty if the records come from the stream. */
    private final Map<Long, Arrival> released;

    private final long offeredNanos = System.nanoTime();
    private final Set<Long> withheld = new HashSet<>();
    private final Map<Long, Verdict.DeadLetter> verdicts = new HashMap<>();
    private @Nullable Map<UUID, List<Arrival>> byKey;
    private long lastAdmitted = Long.MAX_VALUE;

    OfferedBatch(List<SourceRecord> records, Map<Long, Arrival> released) {
        this.records = records;
        this.released = released;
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
        if (step > lastAdmitted || (!withheld.isEmpty() && withheld.contains(step))) {
            return new Verdict.Hold();
        }
        // Connect applies the SMT again after a failed send. A record that already holds its aggregate must remain a
        // dead letter.
        Optional<Verdict.DeadLetter> earlier = verdict(record);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        // A released event is already decoded, because the settings may have changed since its row was written.
        Arrival follower = isReleasedPage() ? released.get(step) : null;
        return follower == null ? router.decide(record) : router.decide(follower.event());
    }

    Optional<Verdict.DeadLetter> verdict(ConnectRecord<?> record) {
        return verdicts.isEmpty() ? Optional.empty() : Optional.ofNullable(verdicts.get(RecordOffset.stepOf(record)));
    }

    List<Arrival> followersOf(Arrival letter, ChangeReader reader) {
        if (byKey == null) {
            byKey = records.stream()
                    .flatMap(record -> findReleased(record).or(() -> Arrival.of(record, reader)).stream())
                    .collect(
                            Collectors.groupingBy(arrival -> arrival.aggregate().key()));
        }
        return byKey.getOrDefault(letter.aggregate().key(), List.of()).stream()
                .filter(other -> other.step() > letter.step() && !withheld.contains(other.step()))
                .toList();
    }

    /** Withholds the dead letter's followers, and postpones all later records if the batch has lasted too long. */
    void markHeld(Arrival letter, Verdict.DeadLetter verdict, List<Arrival> followers) {
        verdicts.put(letter.step(), verdict);
        followers.forEach(follower -> withheld.add(follower.step()));
        if (System.nanoTime() - offeredNanos > LONGEST_NANOS) {
            lastAdmitted = letter.step();
        }
    }

    void postponeFrom(Arrival letter) {
        lastAdmitted = letter.step() - 1;
    }

    long lastAdmitted() {
        return lastAdmitted;
    }

    OfferedBatch postponed() {
        List<SourceRecord> rest = lastAdmitted == Long.MAX_VALUE
                ? List.of()
                : records.stream()
                        .filter(record -> RecordOffset.stepOf(record) > lastAdmitted
                                && !withheld.contains(RecordOffset.stepOf(record)))
                        .toList();
        return new OfferedBatch(rest, released);
    }
}
