package io.outboxcdc.pipeline.model;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Where the transforms send a record. The optional parts are aliases of transforms.
 *
 * @param topics the possible topics, in which {@code *} stands for any text; empty if the record is always dropped
 * @param filter drops the record, or may do so
 * @param opaque cannot be evaluated, and is assumed to keep the topic
 * @param idRemover may remove the {@code id} header
 */
public record Destination(
        Set<String> topics, Optional<String> filter, Optional<String> opaque, Optional<String> idRemover) {

    public static Destination of(String topic) {
        return new Destination(Set.of(topic), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The regular expression for a topic name that may contain {@code *}. */
    public static String regex(String name) {
        return name.replaceAll("[^\\w*-]", "\\\\$0").replaceAll("\\*+", ".*");
    }

    /** Whether the topic is one of these names, which may contain {@code *}. */
    public static boolean matches(Collection<String> names, String topic) {
        return names.contains(topic)
                || names.stream().anyMatch(name -> name.contains("*") && topic.matches(regex(name)));
    }

    /** The transform that always drops the record. */
    public Optional<String> droppedBy() {
        return filter.filter(alias -> topics.isEmpty());
    }

    /** The transform that cannot be evaluated and so may rename the topic; empty if an expected topic exists. */
    public Optional<String> mayBeRenamedBy(Set<String> existing) {
        return opaque.filter(alias -> existing.stream().noneMatch(topic -> matches(topics, topic)));
    }

    Destination to(Set<String> others) {
        return new Destination(others, filter, opaque, idRemover);
    }

    Destination or(Destination other) {
        Set<String> all = new TreeSet<>(topics);
        all.addAll(other.topics);
        return new Destination(
                all, other.filter.or(this::filter), opaque.or(other::opaque), idRemover.or(other::idRemover));
    }
}
