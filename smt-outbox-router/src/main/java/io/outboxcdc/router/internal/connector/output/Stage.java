package io.outboxcdc.router.internal.connector.output;

import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** One transform with its predicate. {@code name} is its setting, such as {@code transforms.cast}. */
public record Stage(String name, boolean router, Step step, AutoCloseable resources) {

    /** Returns null to drop the record. */
    @FunctionalInterface
    public interface Step {
        @Nullable
        SourceRecord apply(SourceRecord record);
    }
}
