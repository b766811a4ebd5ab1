package io.outboxcdc.bench.pipeline;

/** What a trial measures. */
enum Figure {
    EVENTS_PER_SECOND("events/s"),
    CPU_SECONDS_PER_MILLION("JVM CPU seconds per million events"),
    BROKER_CPU_SECONDS_PER_MILLION("broker CPU seconds per million events"),
    WAL_SENDER_CPU_SECONDS_PER_MILLION("CPU seconds of each WAL sender per million events"),
    P50_MS("p50, ms"),
    P99_MS("p99, ms"),
    WRITTEN_PER_SECOND("events written/s"),
    TRANSACTIONS_PER_SECOND("Kafka transactions/s"),
    MARKERS_PER_SECOND("transaction markers/s"),
    OFFSET_RECORDS_PER_SECOND("offset records/s"),
    BROKER_CPU_PERCENT("broker CPU, % of a core"),
    BROKER_PAUSES("broker GC pauses per round"),
    BROKER_PAUSE_MS("broker GC pauses, ms per round"),
    WORKER_PAUSES("worker GC pauses per round"),
    WORKER_PAUSE_MS("worker GC pauses, ms per round"),
    PEAK_HEAP_MIB("peak live heap, MiB"),
    CPU_PERCENT("JVM CPU, % of a core"),
    HEAP_BEFORE_MIB("live heap before, MiB"),
    HEAP_MIB("live heap, MiB"),
    INSERTS_PER_SECOND("inserts/s"),
    BUSINESS_TRANSACTIONS_PER_SECOND("business transactions/s");

    final String title;

    Figure(String title) {
        this.title = title;
    }

    boolean isBetterWhenHigher() {
        return this == EVENTS_PER_SECOND || this == WRITTEN_PER_SECOND;
    }

    boolean isPercentile() {
        return this == P50_MS || this == P99_MS;
    }
}
