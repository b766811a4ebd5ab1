package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each cause of retained WAL raises an alert that names it, and its remedy frees the disk. */
@Tag("full")
class WalCausesIT {

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"NEVER_CONFIRMS", "FAILING_SUBSCRIPTION", "ARCHIVER_HANGS", "LEFT_ON_STANDBY"})
    void aCauseThatLooksHealthyIsNamedAndCured(WalCause cause) throws Exception {
        alertsAndIsCured(cause);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NEVER_CONFIRMS", "FAILING_SUBSCRIPTION", "ARCHIVER_HANGS", "LEFT_ON_STANDBY"})
    void everyOtherCauseIsNamedAndCured(WalCause cause) throws Exception {
        alertsAndIsCured(cause);
    }

    private void alertsAndIsCured(WalCause cause) throws Exception {
        assertThat(Files.readString(TestHome.path().resolve("docs/how-to/react-to-a-slot-alert.md"))
                        .replace("`", ""))
                .contains(cause.named);
        try (WalIncident incident = new WalIncident(folder, PostgresVersion.PG18)) {
            cause.begin.on(incident);
            incident.writeEvents();
            if (cause != WalCause.CHECKPOINTER_HANGS) {
                checkpoint(incident);
            }
            incident.ageWal();

            // The thresholds that choose the words are scaled down with the server.
            incident.watch("state.writer.age=1s", "state.held.by.transaction.size=1MB", "state.unsent.size=1B");
            String advice = incident.awaitAlert(cause.alert(), cause.named, "localhost:" + incident.watched.port());

            assertThat(TestMonitors.detail(incident.monitor.url())
                            .path("verdict")
                            .asText())
                    .isIn("DEGRADED", "FAILING");
            assertThat(incident.walMegabytes()).isGreaterThan(20);

            if (advice.contains("stop its client")) {
                incident.stopClients();
            }
            cause.manualRemedy.orElse(same -> same.runStatementsOf(advice)).on(incident);

            await().atMost(SOON).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                checkpoint(incident);
                assertThat(TestMonitors.alerts(incident.monitor.url())).isEmpty();
                assertThat(incident.walMegabytes()).isLessThan(12);
            });
        }
    }

    private static void checkpoint(WalIncident incident) throws SQLException {
        incident.primary.run("CHECKPOINT");
        incident.watched.run("CHECKPOINT");
    }
}
