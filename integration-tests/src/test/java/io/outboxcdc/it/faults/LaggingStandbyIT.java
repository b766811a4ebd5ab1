package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.BackgroundAudit;
import io.outboxcdc.it.fixture.ConnectorVariant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A standby is promoted at a position before the stored offset. Resuming at that offset would skip its first events. */
class LaggingStandbyIT {

    @TempDir
    private Path folder;

    @Test
    @Tag("full")
    void everyEventOfTheNewPrimaryArrivesExactlyOnce() throws Exception {
        failOver(Profile.EXACTLY_ONCE);
    }

    @Test
    @Tag("full")
    void everyEventOfTheNewPrimaryArrivesAtLeastOnce() throws Exception {
        failOver(Profile.AT_LEAST_ONCE);
    }

    private void failOver(Profile profile) throws Exception {
        try (SynchronizedPair cluster = new SynchronizedPair(folder);
                FailoverRun run = new FailoverRun(cluster, profile, folder);
                BackgroundAudit audit = new BackgroundAudit(run.stack().stack(), cluster.address())) {
            List<UUID> expired = run.deliver(20);
            cluster.prepareStandby();
            assertThat(run.outboxctl(
                            "deploy",
                            "--dry-run",
                            ConnectorVariant.file(profile.file()).toString()))
                    .contains("[REPLICATION_ASYNCHRONOUS]");

            run.failOverToALaggingStandby();

            Set<UUID> abandoned = run.assertEveryRowArrivedInOrder();
            assertThat(abandoned).hasSize(300);
            audit.assertNoAlarm();
            for (UUID id : expired) {
                run.stack().execute("DELETE FROM outbox WHERE id = '" + id + "'");
            }
            run.assertReported(abandoned);
        }
    }
}
