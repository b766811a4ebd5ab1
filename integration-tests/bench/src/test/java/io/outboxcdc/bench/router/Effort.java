package io.outboxcdc.bench.router;

/** How long to measure. */
public enum Effort {
    /** A smoke test, which shows only large differences. */
    QUICK(1, 4, 3, 200),
    /** Gives reliable results on an idle machine. */
    FULL(3, 5, 8, 300);

    /** The number of JVMs per router. The routers alternate, so that a slow period of the machine affects both. */
    final int rounds;

    final int warmups;
    final int iterations;
    final int iterationMillis;

    Effort(int rounds, int warmups, int iterations, int iterationMillis) {
        this.rounds = rounds;
        this.warmups = warmups;
        this.iterations = iterations;
        this.iterationMillis = iterationMillis;
    }
}
