package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Faults of all kinds in random order, under load and beside the audit. A round has each kind once. Choose others with
 * {@code -Doutbox.faults.seed} and {@code -Doutbox.faults.profile}, and add rounds with {@code -Doutbox.faults.minutes}.
 */
@Tag("faults")
class SoakIT {

    private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("outbox.faults.minutes", 0));

    private static final int SECONDS_FROZEN = 10;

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

    @Test
    @Tag("ci")
    void theDefaultDeliveryModeLosesNothingInOneRound(@TempDir Path folder) throws Exception {
        try (SynchronizedPair database = new SynchronizedPair(folder);
                FaultStack stack = FaultStack.startOn(database.address(), Profile.AT_LEAST_ONCE)) {
            assertNothingIsLost(stack, database, 200, folder);
        }
    }

    /** The writers may stay below this rate on a slow machine. */
    @ParameterizedTest
    @MethodSource("profiles")
    @Tag("alone")
    void nothingIsLostAtAThousandEventsASecond(Profile profile, @TempDir Path folder) throws Exception {
        try (SynchronizedPair database = new SynchronizedPair(folder);
                FaultStack stack = FaultStack.startForThroughput(database.address(), profile)) {
            assertNothingIsLost(stack, database, 1000, folder);
        }
    }

    private static void assertNothingIsLost(
            FaultStack stack, SynchronizedPair database, int eventsPerSecond, Path folder) throws Exception {
        try (Wire wire = Wire.to(stack.stack().postgres())) {
            stack.deployBehind(wire);
            try (AuditedPipeline audited = new AuditedPipeline(stack.stack(), folder)) {
                Outcome outcome = soak(stack, database, wire, eventsPerSecond);

                audited.assertNoAlarm();
                String verified = stack.text("SELECT max(verified) FROM outbox_audit_mark");
                System.out.println("The audit verified " + verified + " events.");
                assertThat(outcome).matches(Outcome::keepsThePromise);
                assertThat(verified).isEqualTo(stack.text("SELECT count(*) FROM outbox"));
            }
        }
    }

    private static Outcome soak(FaultStack stack, SynchronizedPair database, Wire wire, int eventsPerSecond)
            throws Exception {
        String name = "faults of all kinds at random, %d events/s".formatted(eventsPerSecond);
        try (Trial trial = stack.trial(name, eventsPerSecond / Load.EVENTS_PER_TRANSACTION)) {
            Random random = new Random(trial.seed());
            long end = System.nanoTime() + LENGTH.toNanos();
            do {
                List<Mishap> round = new ArrayList<>(List.of(Mishap.values()));
                Collections.shuffle(round, random);
                for (Mishap mishap : round) {
                    System.out.println(mishap);
                    mishap.prepare(database);
                    trial.hurtAndAwaitFlow(() -> mishap.befall(stack, database, wire));
                }
            } while (System.nanoTime() - end < 0);
            return trial.finish();
        }
    }
}
