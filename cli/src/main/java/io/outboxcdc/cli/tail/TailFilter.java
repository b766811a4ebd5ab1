package io.outboxcdc.cli.tail;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Which events {@code tail} shows. An event must match every option, and any value of a repeated option. */
final class TailFilter {
    @Option(names = "--id", paramLabel = "ID", description = "Only this event; repeatable.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--aggregate-type",
            paramLabel = "TYPE",
            description = "Only the topic of this aggregate type; repeatable.")
    private List<String> aggregateTypes = new ArrayList<>();

    @Option(
            names = {"--aggregate-id", "--key"},
            paramLabel = "KEY",
            description = "Only events with this key; repeatable.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--event-type",
            paramLabel = "TYPE",
            description = "Only events with this event type header; repeatable.")
    private List<String> eventTypes = new ArrayList<>();

    @Option(names = "--dead-letters", description = "Only dead letters.")
    private boolean deadLetters;

    EventTopics narrow(EventTopics topics, Pipeline pipeline) {
        if (aggregateTypes.isEmpty()) {
            return deadLetters ? topics.only(Set.of()) : topics;
        }
        if (deadLetters) {
            throw new UsageError("--aggregate-type selects event topics and cannot be combined with --dead-letters.");
        }
        Set<String> names = new TreeSet<>();
        for (Router router : pipeline.routers()) {
            aggregateTypes.stream()
                    .flatMap(type -> router.topicOf(type).stream())
                    .forEach(topic -> names.addAll(EventTopics.renamed(pipeline, topic)));
        }
        return new EventTopics(topics.only(names).events(), Set.of(), EventTopics.Origin.GIVEN);
    }

    boolean matches(ArrivedEvent event) {
        boolean sameUuid =
                event.id().isPresent() && ids.stream().map(EventId::parse).anyMatch(event.id()::equals);
        return (sameUuid || matches(ids, event.idText()))
                && matches(keys, event.key())
                && matches(eventTypes, event.eventType());
    }

    private static boolean matches(List<String> wanted, Optional<String> value) {
        return wanted.isEmpty() || value.filter(wanted::contains).isPresent();
    }
}
