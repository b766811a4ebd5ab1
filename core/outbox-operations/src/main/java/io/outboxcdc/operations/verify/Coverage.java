package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.admin.model.TransformChain;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventTopics;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Whether a comparison reads the place where a row's event must be. Only then is a missing event lost. Not thread-safe. */
final class Coverage {

    enum Reach {
        READ,
        UNCERTAIN,
        FILTERED
    }

    /** Bounds the requests and notes for a table with arbitrary aggregate types. */
    private static final int MAX_TOPICS_ASKED = 1000;

    private static final int MAX_REASONS = 5;

    private final VerifyOptions options;
    private final TransformChain chain;
    private final Set<String> existing;
    private final Predicate<String> hidden;
    private final Map<TableId, Map<String, Reach>> known = new HashMap<>();
    private final Map<String, Boolean> asked = new HashMap<>();
    private final Set<String> doubts = new LinkedHashSet<>();
    private final Set<String> filters = new LinkedHashSet<>();

    /** {@code hidden} tells whether ACLs hide a topic that is not among the {@code existing} ones. */
    Coverage(VerifyOptions options, Set<String> existing, Predicate<String> hidden) {
        this.options = options;
        this.chain = options.tables().pipeline().chain();
        this.existing = existing;
        this.hidden = hidden;
    }

    Reach of(MappedTable table, String type) {
        return known.computeIfAbsent(table.id(), first -> new HashMap<>())
                .computeIfAbsent(
                        type,
                        first -> chain.events(table.router(), type)
                                .map(destination -> reach(table, destination))
                                .orElse(Reach.READ));
    }

    /** Why events may be missing although they were not lost. */
    List<String> doubts() {
        return doubts.stream().limit(MAX_REASONS).toList();
    }

    /** The transforms that drop all events of some type. */
    Set<String> filters() {
        return filters;
    }

    private Reach reach(MappedTable table, Destination destination) {
        if (destination.droppedBy().isPresent()) {
            filters.add(destination.droppedBy().get());
            return Reach.FILTERED;
        }
        Optional<String> doubt = destination
                .filter()
                .or(() -> chain.changes(table.router(), table.id()).filter())
                .map(alias -> "transform " + alias + " may drop events")
                .or(() -> destination.idRemover().map(alias -> "transform " + alias + " removes the id header"))
                .or(() -> destination
                        .mayBeRenamedBy(existing)
                        .filter(alias -> options.topics().origin() != EventTopics.Origin.GIVEN)
                        .map(alias -> "transform " + alias + " may rename topics (pass --topics)"))
                .or(() -> destination.topics().stream()
                        .flatMap(topic -> unread(topic).stream())
                        .findFirst());
        doubt.ifPresent(doubts::add);
        return doubt.isPresent() ? Reach.UNCERTAIN : Reach.READ;
    }

    private Optional<String> unread(String topic) {
        if (!options.topics().contains(topic)) {
            return options.tables()
                    .connector()
                    .filter(any -> existing.contains(topic))
                    .map(any -> "--topics excludes " + topic);
        }
        boolean worthAsking =
                !existing.contains(topic) && topic.matches("[\\w.-]{1,249}") && asked.size() < MAX_TOPICS_ASKED;
        return worthAsking && asked.computeIfAbsent(topic, hidden::test)
                ? Optional.of("ACLs hide topic " + topic)
                : Optional.empty();
    }
}
