package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.Candidate.OffsetLook;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the offsets of candidates. They may be other teams' connectors, for which each request restarts the timer that reloads
 * an expiring secret. So the pause between two requests doubles until something changes. Not thread-safe.
 */
final class OffsetLooks {

    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** An offset is read again when any of this changes. */
    private record Context(Map<String, String> config, boolean running, boolean slotActive) {

        static Context of(Candidate candidate) {
            return new Context(candidate.connector().config(), candidate.taskRuns(), candidate.slotIsActive());
        }
    }

    /** {@code look} is empty if the request failed. */
    private record Entry(Context context, Optional<OffsetLook> look, long firstNanos, long lastNanos) {}

    private final Map<String, Entry> entries = new HashMap<>();

    /** The connectors, each with its cached offset if that is still valid. */
    List<Candidate> candidates(List<ConnectorFacts> connectors, ServerEvidence server) {
        return connectors.stream()
                .map(connector -> new Candidate(connector, Optional.empty(), server))
                .map(unread -> new Candidate(unread.connector(), entry(unread).flatMap(Entry::look), server))
                .toList();
    }

    boolean isNew(Candidate candidate) {
        return entry(candidate).isEmpty();
    }

    boolean isDue(Candidate candidate, long nanos) {
        return entry(candidate)
                .map(entry ->
                        nanos - entry.lastNanos >= Math.max(FIRST_PAUSE_NANOS, entry.lastNanos - entry.firstNanos))
                .orElse(true);
    }

    void put(Candidate candidate, Optional<OffsetLook> look, long nanos) {
        long first = entry(candidate).map(Entry::firstNanos).orElse(nanos);
        entries.put(candidate.name(), new Entry(Context.of(candidate), look.or(candidate::look), first, nanos));
    }

    void forgetFailures() {
        entries.values().removeIf(entry -> entry.look.isEmpty());
    }

    void retain(Set<String> connectors) {
        entries.keySet().retainAll(connectors);
    }

    private Optional<Entry> entry(Candidate candidate) {
        return Optional.ofNullable(entries.get(candidate.name()))
                .filter(entry -> entry.context.equals(Context.of(candidate)));
    }
}
