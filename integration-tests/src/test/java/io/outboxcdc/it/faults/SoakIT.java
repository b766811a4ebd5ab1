package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Faults of all kinds at random under 1,000 events a second, or what the machine can write, for ten minutes with
 * each profile and the audit. Other values: {@code -Doutbox.faults.minutes=...}, {@code -Doutbox.faults.profile=...}, and {@code -Doutbox.faults.seed=...} as it was
 * printed.
 */
@Tag("faults")
@Tag("alone")
class SoakIT {

    private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("outbox.faults.minutes", 10));
    private static final double TRANSACTIONS_PER_SECOND = 1000 / Load.EVENTS_PER_TRANSACTION;

    private static final int SECONDS_FROZEN = 10;
    private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(20);

    /** All that happens to the processes, and to the network between the connector and the database. */
    enum Mishap {
        WORKER_KILLED,
        WORKER_FROZEN,
        BROKER_KILLED,
        BROKER_FROZEN,
        DATABASE_KILLED,
        DATABASE_FROZEN,
        SWITCHOVER,
        FAILOVER,
        CONNECTOR_RESTARTED,
        CONNECTIONS_RESET,
        CONNECTIONS_SILENT;

        void prepare(SynchronizedPair database) throws Exception {
            if (this == SWITCHOVER || this == FAILOVER) {
                database.prepareStandby();
            }
            // The ledger expects every acknowledged commit. ClusterFailoverIT covers a standby that lags.
            if (this == FAILOVER) {
                database.replicateSynchronously();
            }
        }

        void befall(FaultStack stack, SynchronizedPair database, Wire wire) throws Exception {
            switch (this) {
                case WORKER_KILLED -> FaultStack.killAndStart(stack.worker());
                case WORKER_FROZEN -> FaultStack.freeze(stack.worker(), SECONDS_FROZEN);
                case BROKER_KILLED -> FaultStack.killAndStart(stack.broker());
                case BROKER_FROZEN -> FaultStack.freeze(stack.broker(), SECONDS_FROZEN);
                case DATABASE_KILLED -> database.killAndRestartPrimary();
                case DATABASE_FROZEN -> database.primary().freeze(SECONDS_FROZEN);
                case SWITCHOVER -> database.switchOver();
                case FAILOVER -> database.failOver();
                case CONNECTOR_RESTARTED -> stack.restartConnector();
                case CONNECTIONS_RESET -> wire.resetConnections();
                case CONNECTIONS_SILENT -> wire.forgetConnections();
            }
        }
    }

    static List<Profile> profiles() {
        String chosen = System.getProperty("outbox.faults.profile");
        return chosen == null ? List.of(Profile.values()) : List.of(Profile.valueOf(chosen));
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void nothingIsLostWhateverHappens(Profile profile, @TempDir Path folder) throws Exception {
        try (SynchronizedPair database = new SynchronizedPair(folder);
                FaultStack stack = FaultStack.startForThroughput(database.address(), profile);
                Wire wire = Wire.to(stack.stack().postgres())) {
            stack.deployBehind(wire);
            try (AuditedPipeline audited = new AuditedPipeline(stack.stack(), folder)) {
                Outcome outcome = soak(stack, database, wire);

                audited.assertNoAlarm();
                String verified = stack.text("SELECT max(verified) FROM outbox_audit_mark");
                System.out.println("The audit verified " + verified + " events.");
                assertThat(outcome).matches(Outcome::keepsThePromise);
                assertThat(verified).isEqualTo(stack.text("SELECT count(*) FROM outbox"));
            }
        }
    }

    private static Outcome soak(FaultStack stack, SynchronizedPair database, Wire wire) throws Exception {
        try (Trial trial = stack.trial("faults of all kinds at random", TRANSACTIONS_PER_SECOND)) {
            Random random = new Random(trial.seed());
            long end = System.nanoTime() + LENGTH.toNanos();
            List<Mishap> remaining = new ArrayList<>();
            while (System.nanoTime() < end) {
                // Each kind occurs once before any occurs again, so that a short run has them all.
                if (remaining.isEmpty()) {
                    remaining.addAll(List.of(Mishap.values()));
                }
                Mishap mishap = remaining.remove(random.nextInt(remaining.size()));
                System.out.println(mishap);
                long begin = System.nanoTime();
                mishap.prepare(database);
                trial.hurtAndAwaitFlow(() -> mishap.befall(stack, database, wire));
                pauseUntil(begin + BETWEEN_FAULTS.toNanos());
            }
            return trial.finish();
        }
    }

    private static void pauseUntil(long nanoTime) throws InterruptedException {
        Thread.sleep(Math.max(0, Duration.ofNanos(nanoTime - System.nanoTime()).toMillis()));
    }
}
