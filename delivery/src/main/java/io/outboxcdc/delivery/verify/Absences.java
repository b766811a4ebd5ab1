package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.DeliveryRule.Verdict;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.rule.TopicCleanup.Compaction;
import io.outboxcdc.pipeline.model.Destination;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Explains the rows without a record in one evaluation of a {@link Comparison}, and sums them up. Not thread-safe. */
public final class Absences {

    /** One row without a record. {@code created} is empty if the row has no usable time. */
    public record Absence(String id, Route route, Optional<Instant> created, Verdict verdict) {}

    /** What Kafka may have removed, and why dead letters may not have been read. */
    record Logs(Map<String, TopicCleanup> cleanup, Set<String> deadLetters, Optional<String> letterDoubt) {}

    /** The same for one route. */
    private record Exposure(TopicCleanup events, TopicCleanup letters, Map<Fact, String> facts) {}

    private static final int MAX_REASONS = 5;

    private final Supplier<Logs> reader;
    private final IdentityHashMap<Route, Exposure> exposures = new IdentityHashMap<>();
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private final Map<Outcome, Set<String>> reasons = new EnumMap<>(Outcome.class);
    private final Map<Fact, Long> decided = new EnumMap<>(Fact.class);
    private final Set<String> topics = new HashSet<>();
    private Optional<Logs> logs = Optional.empty();
    private Instant oldest = Instant.MAX;

    /** Kafka is asked only once a row is absent, so that the answer covers what it removed during the comparison. */
    Absences(Supplier<Logs> reader) {
        this.reader = reader;
    }

    /** {@code hadLetter} tells whether the database knows of a dead letter for an id. */
    Absence explain(String id, Route route, Set<Fact> ofRow, Optional<Instant> created, Predicate<String> hadLetter) {
        Exposure exposure = exposure(route);
        Map<Fact, String> facts = new HashMap<>(exposure.facts());
        ofRow.forEach(fact -> facts.put(fact, fact.text()));
        Instant time = created.orElse(Instant.MIN);
        if (exposure.events().mayHaveRemoved(time)) {
            facts.put(Fact.REMOVED, name(route.topics()) + " has dropped its oldest records");
        }
        if (exposure.events().mayHaveExpired(time)) {
            facts.put(Fact.EXPIRED, "the records of " + name(route.topics()) + " expired before the comparison");
        }
        // What a dead-letter topic has removed explains only the rows that can have been there.
        if (!exposure.letters().equals(TopicCleanup.NONE)
                && (route.topics().isEmpty() || ofRow.contains(Fact.VERIFIED) || hadLetter.test(id))) {
            compaction(exposure.letters(), logs().deadLetters())
                    .ifPresent(reason -> facts.putIfAbsent(Fact.COMPACTED, reason));
            if (exposure.letters().mayHaveRemoved(time)) {
                facts.putIfAbsent(Fact.REMOVED, name(logs().deadLetters()) + " has dropped its oldest records");
            }
        }
        Verdict verdict = DeliveryRule.decide(facts);
        verdict.fact().ifPresent(fact -> decided.merge(fact, 1L, Long::sum));
        counts.merge(verdict.outcome(), 1L, Long::sum);
        Set<String> known = reasons.computeIfAbsent(verdict.outcome(), first -> new LinkedHashSet<>());
        if (known.size() < MAX_REASONS) {
            known.add(verdict.reason());
        }
        if (verdict.outcome() == Outcome.MISSING || verdict.outcome() == Outcome.UNVERIFIED) {
            topics.addAll(route.topics());
            oldest = Collections.min(List.of(oldest, time));
        }
        return new Absence(id, route, created, verdict);
    }

    /** Whether an event's first record would still be there. Otherwise a duplicate can make it look late. */
    boolean retains(Route route, Optional<Instant> created) {
        TopicCleanup events = exposure(route).events();
        return events.compaction() != Compaction.ON && !events.mayHaveRemoved(created.orElse(Instant.MIN));
    }

    public long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** The first few reasons for an outcome. */
    public List<String> reasons(Outcome outcome) {
        return List.copyOf(reasons.getOrDefault(outcome, Set.of()));
    }

    /** How many of the withheld rows wait after a dead letter. */
    public long held() {
        return decidedBy(Fact.HELD);
    }

    public long decidedBy(Fact fact) {
        return decided.getOrDefault(fact, 0L);
    }

    /** The topics of the missing and unverified rows. */
    public Set<String> topics() {
        return topics;
    }

    /** The earliest time of a missing or unverified row. */
    public Instant oldest() {
        return oldest;
    }

    private Exposure exposure(Route route) {
        return exposures.computeIfAbsent(route, first -> {
            Predicate<String> deadLetters = topic -> Destination.matches(logs().deadLetters(), topic);
            TopicCleanup events = TopicCleanup.of(logs().cleanup(), route, deadLetters);
            TopicCleanup letters = TopicCleanup.of(logs().cleanup(), deadLetters);
            Map<Fact, String> facts = new HashMap<>(route.facts());
            // An unknown transform also casts doubt on the dead-letter topic, which must not let its rows expire.
            if (!facts.containsKey(Fact.UNKNOWN_TRANSFORM)) {
                logs().letterDoubt().ifPresent(doubt -> facts.putIfAbsent(Fact.NOT_SEARCHED, doubt));
            }
            compaction(events, route.topics()).ifPresent(reason -> facts.put(Fact.COMPACTED, reason));

            if (route.hasNoTopicIn(logs().cleanup().keySet())) {
                facts.put(Fact.NO_TOPIC, Fact.NO_TOPIC.text());
            }
            return new Exposure(events, letters, facts);
        });
    }

    private Logs logs() {
        if (logs.isEmpty()) {
            logs = Optional.of(reader.get());
        }
        return logs.get();
    }

    private Optional<String> compaction(TopicCleanup cleanup, Set<String> names) {
        return switch (cleanup.compaction()) {
            case OFF -> Optional.empty();
            case UNKNOWN -> Optional.of(name(names) + " may be compacted (grant DESCRIBE_CONFIGS)");
            case ON -> Optional.of(name(names) + " is compacted");
        };
    }

    private String name(Set<String> names) {
        return logs().cleanup().keySet().stream().anyMatch(topic -> Destination.matches(names, topic))
                ? "topic " + String.join(" or ", names)
                : "a searched topic";
    }
}
