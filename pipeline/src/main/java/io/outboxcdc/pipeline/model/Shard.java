package io.outboxcdc.pipeline.model;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One of a pipeline's shards, known by its name: slot and publication {@code outbox_2_of_4}, connector {@code outbox-2-of-4}. Any other
 * name is shard 1 of 1.
 *
 * @param base the name without the suffix
 * @param number counted from 1
 */
public record Shard(String base, int number, int count) {

    public static final int MAX_COUNT = 64;

    /** The column that is hashed. */
    public static final String KEY = "aggregate_id";

    private static final Pattern NAME = Pattern.compile("(.+)[_-]([1-9]\\d?)[_-]of[_-]([2-9]|[1-6]\\d)");

    public static Shard of(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new Shard(parts.group(1), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)))
                : new Shard(name, 1, 1);
    }

    /** Whether it has only part of the rows. */
    public boolean isPartial() {
        return count > 1;
    }

    /** This shard and its siblings, in order. */
    public List<Shard> all() {
        return IntStream.rangeClosed(1, count)
                .mapToObj(each -> new Shard(base, each, count))
                .toList();
    }

    /** The name of both its slot and its publication. */
    public String slot() {
        return isPartial() ? base + "_" + number + "_of_" + count : base;
    }

    /** The name of this shard's connector. It has hyphens, because Kubernetes allows no underscore in a resource's name. */
    public String connector(String pipeline) {
        return isPartial() ? pipeline + "-" + number + "-of-" + count : pipeline;
    }

    /** The SQL condition for its rows, as PostgreSQL prints the filter of {@code 30_publication.sql}. */
    public String filter() {
        return isPartial()
                ? "(abs((hashtext(COALESCE(" + KEY + ", ''::text)) % " + count + ")) = " + (number - 1) + ")"
                : "true";
    }

    /** Whether one of these names is a sibling with a lower number. What shards share is reported for the first only. */
    public boolean follows(Stream<String> names) {
        return names.map(Shard::of)
                .anyMatch(other -> other.base.equals(base) && other.count == count && other.number < number);
    }
}
