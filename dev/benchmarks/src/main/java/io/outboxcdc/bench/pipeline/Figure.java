package io.outboxcdc.bench.pipeline;

/** What a trial measures. */
enum Figure {
    EVENTS_PER_SECOND("events/s"),
    CPU_SECONDS_PER_MILLION("JVM CPU seconds per million events"),
    P50_MS("p50, ms"),
    P99_MS("p99, ms"),
    WRITTEN_PER_SECOND("events written/s"),
    PEAK_HEAP_MIB("peak live heap, MiB"),
    CPU_PERCENT("JVM CPU, % of a core"),
    HEAP_BEFORE_MIB("live heap before, MiB"),
    HEAP_MIB("live heap, MiB"),
    INSERTS_PER_SECOND("inserts/s");

    final String title;

    Figure(String title) {
        this.title = title;
    }
}
