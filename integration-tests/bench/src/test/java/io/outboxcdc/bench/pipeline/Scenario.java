package io.outboxcdc.bench.pipeline;

import java.util.Locale;

import static io.outboxcdc.bench.pipeline.Publisher.OURS;
import static io.outboxcdc.bench.pipeline.Publisher.OURS_DEAD_LETTER;
import static io.outboxcdc.bench.pipeline.Publisher.RAW_SLOT;
import static io.outboxcdc.bench.pipeline.Publisher.RELAY;
import static io.outboxcdc.bench.pipeline.Publisher.STOCK_TUNED;

/** The workloads, in the order in which they run. */
public enum Scenario {
    DRAIN_240B_X10(Kind.DRAIN, 240, 10),
    DRAIN_30P(Kind.DRAIN, Shape.P30),
    DRAIN_300P(Kind.DRAIN, Shape.P300),
    /** Each transaction has one event, and inserts and updates a row of another table. */
    DRAIN_BUSINESS(Kind.DRAIN, 240, 1, Shape.P300),
    DRAIN_1200P(Kind.DRAIN, Shape.P1200),
    SHARDS_1(Kind.DRAIN, 240, 10),
    SHARDS_2(Kind.DRAIN, 240, 10),
    SHARDS_4(Kind.DRAIN, 240, 10),
    HELD(Kind.HELD, 240, 1000),
    DRAIN_240B_X1(Kind.DRAIN, 240, 1),
    DRAIN_4KB_X1(Kind.DRAIN, 4096, 1),
    DRAIN_4KB_X10(Kind.DRAIN, 4096, 10),
    /** The payload column is json instead of jsonb. */
    DRAIN_4KB_JSON(Kind.DRAIN, 4096, 10),
    /** A separate drain, because its forced garbage collections would distort the other results. */
    MEMORY(Kind.MEMORY, 4096, 10),
    LATENCY(Kind.LATENCY, 240, 1),
    LATENCY_200(Kind.LATENCY, Shape.P30),
    LATENCY_2000(Kind.LATENCY, 240, 2, Shape.P30),
    LATENCY_5000(Kind.LATENCY, 240, 5),
    LATENCY_10(Kind.LATENCY, 240, 1),
    /** Runs after the latency rounds, which make the JIT compiler optimize the code that each heartbeat runs. */
    IDLE_20(Kind.IDLE, 240, 1),
    IDLE_1(Kind.IDLE, 240, 1),
    WRITER(Kind.WRITER, 240, 1),
    /** These come last on their stack, because they restart the worker. */
    AT_LEAST_ONCE_DRAIN(Kind.DRAIN, 240, 10),
    AT_LEAST_ONCE_300P(Kind.DRAIN, Shape.P300),
    AT_LEAST_ONCE_LATENCY(Kind.LATENCY, 240, 1),
    AT_LEAST_ONCE_200(Kind.LATENCY, Shape.P30),
    AT_LEAST_ONCE_2000(Kind.LATENCY, 240, 2, Shape.P30),
    /** These deliver at least once, to one broker that is 20 ms away. */
    DISTANT_3P(Kind.DRAIN, Shape.P3.on(Brokers.DISTANT, 20)),
    DISTANT_30P(Kind.DRAIN, Shape.P30.on(Brokers.DISTANT, 20)),
    DISTANT_300P(Kind.DRAIN, Shape.P300.on(Brokers.DISTANT, 20)),
    DISTANT_HOT(Kind.DRAIN, Shape.HOT.on(Brokers.DISTANT, 20)),
    DISTANT_UNLIMITED_3P(Kind.DRAIN, Shape.P3.on(Brokers.DISTANT_UNLIMITED, 20)),
    DISTANT_UNLIMITED_300P(Kind.DRAIN, Shape.P300.on(Brokers.DISTANT_UNLIMITED, 20)),
    /**
     * This and the following scenarios run on three brokers. Those with many partitions come last, because idle partitions slow
     * replication down.
     */
    CLUSTER_2MS_3P(Kind.DRAIN, Shape.P3.on(Brokers.THREE, 2)),
    CLUSTER_20MS_3P(Kind.DRAIN, Shape.P3.on(Brokers.THREE, 20)),
    CLUSTER_2MS_LATENCY(Kind.LATENCY, Shape.P30.on(Brokers.THREE, 2)),
    CLUSTER_20MS_LATENCY(Kind.LATENCY, Shape.P30.on(Brokers.THREE, 20)),
    CLUSTER_2MS_300P(Kind.DRAIN, Shape.P300.on(Brokers.THREE, 2)),
    CLUSTER_20MS_300P(Kind.DRAIN, Shape.P300.on(Brokers.THREE, 20)),
    CLUSTER_300P_LATENCY(Kind.LATENCY, Shape.P300.on(Brokers.THREE, 2)),
    CLUSTER_20MS_AT_LEAST_ONCE(Kind.DRAIN, Shape.P3.on(Brokers.THREE, 20)),
    CLUSTER_AT_LEAST_ONCE(Kind.LATENCY, Shape.P300.on(Brokers.THREE, 2));

    enum Kind {
        DRAIN,
        MEMORY,
        LATENCY,
        IDLE,
        WRITER,
        HELD
    }

    final Kind kind;
    final int payloadBytes;
    final int rowsPerTransaction;

    @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
    final Shape shape;

    Scenario(Kind kind, int payloadBytes, int rowsPerTransaction) {
        this(kind, payloadBytes, rowsPerTransaction, Shape.P3);
    }

    Scenario(Kind kind, Shape shape) {
        this(kind, 240, kind == Kind.DRAIN ? 10 : 1, shape);
    }

    Scenario(Kind kind, int payloadBytes, int rowsPerTransaction, Shape shape) {
        this.shape = shape;
        this.kind = kind;
        this.payloadBytes = payloadBytes;
        this.rowsPerTransaction = rowsPerTransaction;
    }

    boolean includes(Publisher publisher) {
        if (publisher == Publisher.STOCK_EAGER) {
            return this == DRAIN_240B_X10 || isHeadline();
        }
        if (publisher == Publisher.OURS_LZ4 || publisher == Publisher.STOCK_LZ4) {
            return this == DRAIN_240B_X10 || this == AT_LEAST_ONCE_DRAIN || this == DISTANT_3P;
        }
        return switch (this) {
            case DRAIN_240B_X10 -> true;
            case DRAIN_240B_X1, DRAIN_4KB_X1, DRAIN_4KB_X10, LATENCY -> publisher != OURS_DEAD_LETTER;
            case DRAIN_300P, CLUSTER_2MS_300P -> publisher != RAW_SLOT;
            case AT_LEAST_ONCE_DRAIN, AT_LEAST_ONCE_300P -> publisher != RELAY && publisher != RAW_SLOT;
            case DISTANT_3P -> publisher != OURS_DEAD_LETTER && publisher != RAW_SLOT;
            case MEMORY -> publisher != OURS_DEAD_LETTER && publisher != RAW_SLOT;
            case SHARDS_1, SHARDS_2, SHARDS_4, HELD -> publisher == OURS;
            case WRITER -> false;
            default -> publisher == OURS || publisher == STOCK_TUNED || publisher == Publisher.STOCK_DEFAULT;
        };
    }

    /** Whether one of the project's performance targets depends on this contender's result. */
    boolean hasTarget(Publisher publisher) {
        if (isHeadline()) {
            return publisher != Publisher.STOCK_DEFAULT;
        }
        boolean compared = publisher == OURS || publisher == STOCK_TUNED;
        return switch (this) {
            case DRAIN_240B_X10 -> compared || publisher == OURS_DEAD_LETTER;
            case DRAIN_4KB_X10, DRAIN_300P -> compared || publisher == RELAY;
            case CLUSTER_AT_LEAST_ONCE -> compared;
            case DRAIN_240B_X1, DRAIN_4KB_JSON, LATENCY, IDLE_20, CLUSTER_2MS_LATENCY -> compared;

            default -> compared && kind == Kind.DRAIN && !shape.equals(Shape.P3);
        };
    }

    /** These rows compare the shipped file with both tunings of Debezium. */
    private boolean isHeadline() {
        return switch (this) {
            case AT_LEAST_ONCE_DRAIN, AT_LEAST_ONCE_200, AT_LEAST_ONCE_2000, CLUSTER_20MS_AT_LEAST_ONCE -> true;
            case LATENCY_200, LATENCY_2000 -> true;
            default -> false;
        };
    }

    private boolean isDistant() {
        return name().startsWith("DISTANT");
    }

    boolean exactlyOnce() {
        return !name().contains("AT_LEAST_ONCE") && !isDistant();
    }

    int shards() {
        return switch (this) {
            case SHARDS_2 -> 2;
            case SHARDS_4 -> 4;
            default -> 1;
        };
    }

    int connectors() {
        return this == IDLE_20 ? 20 : shards();
    }

    /** The transaction rate of a latency scenario. */
    int transactionsPerSecond() {
        return switch (this) {
            case LATENCY_10 -> 10;
            case LATENCY_2000, AT_LEAST_ONCE_2000 -> 1000;
            default -> shape.equals(Shape.P3) ? 1000 : 200;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
