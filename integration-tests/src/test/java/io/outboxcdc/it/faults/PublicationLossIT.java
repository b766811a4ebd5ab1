package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests the publication guard, and the steps of docs/how-to/recover-and-fail-over.md#after-a-dropped-publication for when it
 * was bypassed.
 */
@Tag("faults")
class PublicationLossIT {

    private static final String NOT_STOPPED =
            "publication dropped past its guard and made anew while the connector runs";
    private static final int TRANSACTIONS = 5;
    private static final int SKIPPED = TRANSACTIONS * 4;

    @TempDir
    private Path folder;

    @Test
    void aDropIsRefusedAndEachEventComesOnceAndInOrder() throws Exception {
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("server"));
                FaultStack stack = FaultStack.startOn(server.address(), Profile.AT_LEAST_ONCE);
                Trial trial = stack.trialWithoutLoad("drop of the publication tried while the connector runs, PG18")) {
            FaultStack.write(server.address(), trial, TRANSACTIONS);
            stack.awaitConfirmed();

            trial.hurt(() -> assertThatThrownBy(() -> server.run("DROP PUBLICATION outbox"))
                    .hasMessageContaining("publication outbox publishes public.outbox"));
            FaultStack.write(server.address(), trial, TRANSACTIONS);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    @ParameterizedTest
    @CsvSource({"PG17, AT_LEAST_ONCE", "PG18, EXACTLY_ONCE", "PG18, AT_LEAST_ONCE"})
    void eventsWrittenWithoutAPublicationAreRecoveredOnceAndInOrder(PostgresVersion version, Profile profile)
            throws Exception {
        Outcome outcome = undergo(
                "publication dropped past its guard, then the documented way", version, profile, (stack, trial) -> {
                    stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
                    stack.awaitNoReader();
                    publishAndWrite(stack, trial);
                });

        assertThat(outcome).matches(Outcome::hasEachOnceInOrder);
    }

    @Test
    void beforeEighteenNothingOvertakesThoughTheConnectorWasNotStopped() throws Exception {
        assertThat(undergo(NOT_STOPPED, PostgresVersion.PG17, Profile.EXACTLY_ONCE, this::publishAndWrite))
                .matches(Outcome::keepsThePromise);
    }

    /** What consumers have got, nobody can take back; it is repeated behind the late events, so that the newest comes last. */
    @Test
    void withEighteenJustTheSkippedEventsAreLateWhereTheConnectorWasNotStopped() throws Exception {
        Verdict verdict = undergo(NOT_STOPPED, PostgresVersion.PG18, Profile.AT_LEAST_ONCE, (stack, trial) -> {
                    publishAndWrite(stack, trial);
                    trial.awaitOutstandingBelow(SKIPPED + 1);
                })
                .verdict();

        assertThat(verdict.lost()).isZero();
        assertThat(verdict.duplicated()).as("as many had overtaken them").isEqualTo(SKIPPED);
        assertThat(verdict.deadLettered()).isZero();
        assertThat(verdict.outOfOrder()).isEqualTo(SKIPPED);
    }

    private interface Reaction {
        void happen(FaultStack stack, Trial trial) throws Exception;
    }

    private Outcome undergo(String name, PostgresVersion version, Profile profile, Reaction reaction) throws Exception {
        try (TestServer server = TestServer.start(version, folder.resolve("server"));
                FaultStack stack = FaultStack.startOn(server.address(), profile);
                Trial trial = stack.trialWithoutLoad(name + ", " + version)) {
            String since = SlotRecovery.now(stack);
            FaultStack.write(server.address(), trial, TRANSACTIONS);
            stack.awaitConfirmed();
            trial.hurt(() -> server.run(PublicationGuard.dropAnyway("outbox")));
            FaultStack.write(server.address(), trial, TRANSACTIONS);

            reaction.happen(stack, trial);
            SlotRecovery.perform(stack, since);
            FaultStack.write(server.address(), trial, TRANSACTIONS);

            Outcome outcome = trial.finish();
            VerifyRun verified = stack.verify(folder);
            assertThat(verified.count("rows")).isEqualTo(outcome.verdict().committed());
            // An undecided result has no lost event either.
            assertThat(List.of("lost", "on_the_way", "not_retained"))
                    .allSatisfy(
                            kind -> assertThat(verified.count(kind)).as(kind).isZero());
            return outcome;
        }
    }

    private void publishAndWrite(FaultStack stack, Trial trial) throws Exception {
        try (Connection connection = stack.stack().postgres().connect()) {
            ScriptFolder.only(Files.createDirectory(folder.resolve("scripts")), "30_publication.sql")
                    .applyTo(connection);
        }
        FaultStack.write(stack.stack().postgres(), trial, TRANSACTIONS);
    }
}
