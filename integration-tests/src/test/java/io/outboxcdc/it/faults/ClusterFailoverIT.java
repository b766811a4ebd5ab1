package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.RequiresProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A switchover, a failback and the loss of a primary whose standby lags, under load and without an operator. */
@Tag("faults")
class ClusterFailoverIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    @RequiresProgram({"patroni", "patronictl", "etcd", "haproxy"})
    void patroniWithAPermanentSlotLosesNoRow(Profile profile) throws Exception {
        try (PatroniCluster cluster = new PatroniCluster(folder)) {
            cluster.start();
            changePrimaryThreeTimes(cluster, profile);
        }
    }

    @ParameterizedTest
    @EnumSource
    void synchronizedSlotsLoseNoRow(Profile profile) throws Exception {
        try (SynchronizedPair cluster = new SynchronizedPair(folder)) {
            changePrimaryThreeTimes(cluster, profile);
        }
    }

    @ParameterizedTest
    @EnumSource
    @RequiresProgram({"patroni", "patronictl", "etcd", "haproxy"})
    void aWatcherRecoversASlotThatPatroniDoesNotCopy(Profile profile) throws Exception {
        try (PatroniCluster cluster = new PatroniCluster(folder)) {
            cluster.start();
            try (FailoverRun run = new FailoverRun(cluster, profile, folder)) {
                Thread watcher = new Thread(() -> System.out.println(run.outboxctl(
                        "slot",
                        "recover",
                        "--watch",
                        "--jdbc-url=" + cluster.address().jdbcUrlWithoutPassword())));
                Load load = run.load();
                watcher.start();
                try (load) {
                    run.deliver(20);
                    cluster.switchOver();
                    DatabaseCluster.awaitTrue(
                            cluster.address(),
                            "SELECT count(*) > 0 FROM pg_stat_replication WHERE usename = 'outbox_cdc' OR application_name LIKE 'Debezium%'");
                    run.deliver(20);
                } finally {
                    watcher.interrupt();
                    watcher.join(DatabaseCluster.SOON.toMillis());
                }

                assertThat(run.assertEveryRowArrivedInOrder()).isEmpty();
            }
        }
    }

    private void changePrimaryThreeTimes(DatabaseCluster cluster, Profile profile) throws Exception {
        try (FailoverRun run = new FailoverRun(cluster, profile, folder)) {
            Load load = run.load();
            try (load) {
                for (int switchover = 0; switchover < 2; switchover++) {
                    cluster.prepareStandby();
                    cluster.switchOver();
                    run.deliver(20);
                }
                cluster.prepareStandby();
                run.failOverToALaggingStandby();
            }

            Set<UUID> abandoned = run.assertEveryRowArrivedInOrder();
            assertThat(abandoned).hasSizeGreaterThanOrEqualTo(300);
            run.assertReported(abandoned);
        }
    }
}
