package io.outboxcdc.it.faults;

import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;

/** Rows still arrive from the WAL if their partition is dropped before the connector has read them. */
@Tag("faults")
class DroppedPartitionIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"PG14, EXACTLY_ONCE", "PG14, AT_LEAST_ONCE", "PG18, EXACTLY_ONCE", "PG18, AT_LEAST_ONCE"})
    void itsRowsStillArriveInOrder(PostgresVersion version, Profile profile) throws Exception {
        try (TestServer server = TestServer.start(version, folder.resolve("server"))) {
            server.run("ALTER DATABASE postgres SET outbox.partition_by = 'hour'");
            try (FaultStack stack = FaultStack.startOn(server.address(), profile);
                    Trial trial = stack.trialWithoutLoad("partition dropped before it was read, " + version)) {
                stack.worker().kill();
                FaultStack.write(server.address(), trial, 50);
                trial.hurt(() -> {
                    String partition = server.one("SELECT tableoid::regclass FROM public.outbox LIMIT 1");
                    server.run("ALTER TABLE public.outbox DETACH PARTITION " + partition, "DROP TABLE " + partition);
                    stack.worker().start();
                });

                assertThat(trial.finish()).matches(Outcome::keepsThePromise);
            }
        }
    }
}
