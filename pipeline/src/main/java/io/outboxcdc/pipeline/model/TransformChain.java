package io.outboxcdc.pipeline.model;

import io.outboxcdc.pipeline.model.Transform.Input;
import io.outboxcdc.sql.TableName;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows changes, events, dead letters and heartbeats through all of a connector's transforms. Every tool takes its topics from here. */
public record TransformChain(Pipeline pipeline) {

    /** Stands for an aggregate type that no pattern singles out. */
    private static final String ANY_TYPE = "anyaggregatetype";

    /** Where the events of an aggregate type go. Empty when the router rejects the type, or its options cannot be evaluated. */
    public Optional<Destination> events(Router router, String aggregateType) {
        return router.topicOf(aggregateType)
                .filter(topic -> !topic.contains("*"))
                .map(topic -> routed(router, topic));
    }

    /** Where an event goes that the router has given this topic. */
    public Destination routed(Router router, String topic) {
        return follow(after(router), topic, Input.EVENT);
    }

    /** The topics of the allowed types, or of an arbitrary type. A transform may treat particular types differently. */
    public Set<String> usualEventTopics() {
        Stream<String> ofAnyType = pipeline.routers().stream()
                .flatMap(router -> events(router, ANY_TYPE).stream())
                .flatMap(destination -> destination.topics().stream())
                .map(topic -> topic.replace(ANY_TYPE, "*"));
        return Stream.concat(pipeline.allowedTopics().stream(), ofAnyType)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a transform after a router is known to change topics. */
    public boolean renames() {
        return pipeline.routers().stream().flatMap(this::after).anyMatch(Transform::renames);
    }

    /** Whether the router gets events from logical messages: by itself, or decoded by Debezium's transform before it. */
    public boolean routesMessages(Router router) {
        return router.messagePrefix().isPresent() || before(router).anyMatch(Transform::decodesMessages);
    }

    /** The topics that hold dead letters only. */
    public List<String> deadLetterTopics() {
        List<String> shared = sharedTopics();
        return letterTopics().filter(topic -> !shared.contains(topic)).toList();
    }

    /** The topics that get both events and dead letters. */
    public List<String> sharedTopics() {
        return renames() ? letterTopics().filter(usualEventTopics()::contains).toList() : List.of();
    }

    /** Why {@link #deadLetterTopics()} may lack dead letters, given the topics that exist. */
    public Optional<String> deadLetterDoubt(Set<String> existing) {
        return Stream.of(
                        referencedDeadLetterTopic().map(setting -> "a config provider supplies " + setting).stream(),
                        sharedTopics().stream()
                                .map(topic -> "a transform sends dead letters to the event topic " + topic),
                        deadLetters()
                                .flatMap(letters -> letters.filter().stream())
                                .map(alias -> "transform " + alias + " may drop dead letters"),
                        deadLetters()
                                .flatMap(letters -> letters.mayBeRenamedBy(existing).stream())
                                .map(alias -> "transform " + alias + " may rename the dead-letter topic"))
                .flatMap(Function.identity())
                .findFirst();
    }

    /** The setting of a dead-letter topic that only the worker can resolve. */
    public Optional<String> referencedDeadLetterTopic() {
        String option = "dead.letter.topic";
        return pipeline.routers().stream()
                .filter(router -> router.options().isReference(option))
                .map(router -> router.setting(option))
                .findFirst();
    }

    /** Where heartbeats go; empty when a config provider supplies part of the topic's name. */
    public Optional<Destination> heartbeats() {
        return heartbeatTopic().map(name -> follow(all(), name, Input.HEARTBEAT));
    }

    /**
     * The transforms on which a heartbeat can fail the task, each with whether that is certain. OutboxConnector shields
     * heartbeats from the transforms after its router.
     */
    public Map<String, Boolean> heartbeatRejections() {
        Stream<Transform> unguarded = pipeline.routers().stream()
                .filter(router -> pipeline.usesOutboxConnector() && !router.stock())
                .findFirst()
                .map(this::before)
                .orElseGet(this::all);
        Map<String, Boolean> rejections = new LinkedHashMap<>();
        Destination heartbeats = Destination.of(heartbeatTopic().orElse("*"));
        boolean intact = true;
        for (Transform transform : unguarded.toList()) {
            Set<Boolean> applies = heartbeats.topics().stream()
                    .flatMap(topic -> transform.applies(topic, Input.HEARTBEAT).stream())
                    .collect(Collectors.toSet());
            if (applies.contains(true)) {
                Optional<Boolean> rejects = transform.rejectsHeartbeats();
                if (rejects.orElse(true)) {
                    rejections.put(transform.alias(), intact && rejects.isPresent() && !applies.contains(false));
                }
                intact &= rejects.isPresent() && !transform.reshapes();
            }
            heartbeats = transform.apply(heartbeats, Input.HEARTBEAT);
        }
        return rejections;
    }

    private Optional<String> heartbeatTopic() {
        ConnectorSettings settings = pipeline.settings();
        return settings.text("topic.heartbeat.name").isPresent()
                ? settings.resolved("topic.heartbeat.name", "")
                : settings.resolved("topic.heartbeat.prefix", "__debezium-heartbeat")
                        .flatMap(heartbeat -> pipeline.topicPrefix().map(prefix -> heartbeat + delimiter() + prefix));
    }

    /** The transform that drops every heartbeat. Connect stores no offset for a dropped record. */
    public Optional<String> heartbeatFilter() {
        return heartbeats().flatMap(Destination::droppedBy);
    }

    /** The transform that drops the table's changes before the router. */
    public Optional<String> tableFilter(Router router, TableName table) {
        return changes(router, table).droppedBy();
    }

    /** Whether the table's changes can pass the earlier transforms and the router's predicate. */
    boolean reaches(Router router, TableName table) {
        Destination changes = changes(router, table);
        Transform routing = new Transform(router.alias(), pipeline.settings());
        return changes.opaque().isPresent()
                || changes.topics().stream()
                        .anyMatch(topic -> routing.applies(topic, Input.CHANGE).contains(true));
    }

    /** The table's changes as they arrive at the router. */
    public Destination changes(Router router, TableName table) {
        String name = (table.schema() + delimiter() + table.table()).replaceAll("[^\\w.-]", "_");
        return follow(before(router), pipeline.topicPrefix().orElse("*") + delimiter() + name, Input.CHANGE);
    }

    private Stream<Destination> deadLetters() {
        return pipeline.routers().stream()
                .flatMap(router ->
                        router
                                .deadLetterTopic()
                                .map(topic -> follow(after(router), topic, Input.DEAD_LETTER))
                                .stream());
    }

    private Stream<String> letterTopics() {
        return deadLetters().flatMap(letters -> letters.topics().stream()).distinct();
    }

    private static Destination follow(Stream<Transform> transforms, String topic, Input input) {
        Destination destination = Destination.of(topic);
        for (Transform transform : transforms.toList()) {
            destination = transform.apply(destination, input);
        }
        return destination;
    }

    private Stream<Transform> before(Router router) {
        return all().takeWhile(transform -> !transform.alias().equals(router.alias()));
    }

    private Stream<Transform> after(Router router) {
        return all().dropWhile(transform -> !transform.alias().equals(router.alias()))
                .skip(1);
    }

    private Stream<Transform> all() {
        return pipeline.settings().list("transforms").stream().map(alias -> new Transform(alias, pipeline.settings()));
    }

    private String delimiter() {
        return pipeline.settings().text("topic.delimiter").orElse(".");
    }
}
