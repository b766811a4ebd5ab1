package io.outboxcdc.it.faults;

import io.outboxcdc.client.ledger.Verdict;
import io.outboxcdc.it.sql.PostgresVersion;
import io.outboxcdc.it.sql.ScriptFolder;
import io.outboxcdc.it.sql.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of docs/how-to/restore-a-publication.md. What would break: rows that are skipped in silence, or a slot that stands
 * still for ever.
 */
@Tag("faults")
class PublicationLossIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"PG17, EXACTLY_ONCE", "PG17, AT_LEAST_ONCE", "PG18, EXACTLY_ONCE", "PG18, AT_LEAST_ONCE"})
    void whatWasWrittenWithoutAPublicationIsThereOnceSentAgain(PostgresVersion version, Profile profile)
            throws Exception {
        try (TestServer server = TestServer.start(version, folder.resolve("server"));
                FaultStack stack = FaultStack.startOn(server.address(), profile);
                Trial trial = stack.trialWithoutLoad("publication dropped and made anew, " + version)) {
            FaultStack.write(server.address(), trial, 5);
            stack.awaitConfirmed();
            String since = SlotRecovery.now(stack);
            trial.hurt(() -> {
                server.run("DROP PUBLICATION outbox");
                FaultStack.write(server.address(), trial, 5);
                try (Connection connection = server.connect()) {
                    ScriptFolder.only(Files.createDirectory(folder.resolve("scripts")), "30_publication.sql")
                            .applyTo(connection);
                }
            });
            FaultStack.write(server.address(), trial, 5);

            SlotRecovery.perform(stack, since);

            Verdict verdict = trial.finish().verdict();
            assertThat(verdict.lost()).isZero();
            assertThat(verdict.deadLettered()).isZero();
            if (!version.isAtLeast(18)) {
                assertThat(verdict.outOfOrder()).isZero();
            }
        }
    }
}
