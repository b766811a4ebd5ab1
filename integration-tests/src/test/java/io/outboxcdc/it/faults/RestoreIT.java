package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Restores a backup that has no slot and ends before the stored offset. The connector must not skip the events written
 * before the server reaches that offset.
 */
@Tag("faults")
class RestoreIT {

    private static final PostgresVersion VERSION = PostgresVersion.PG18;

    /** Transactions of four events that surely come after the backup, whatever the load does. */
    private static final int FORGOTTEN = 5;

    @TempDir
    private Path folder;

    /** What Kafka has of after the backup, the database does not know; the rest is there, and all that is new. */
    @ParameterizedTest
    @EnumSource(Profile.class)
    void eventsWrittenAfterARestoreArriveAlthoughTheOffsetWasAhead(Profile profile) throws Exception {
        try (TestServer old = TestServer.start(VERSION, folder.resolve("old"));
                ServiceAddress address = ServiceAddress.leadingTo(old.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile)) {
            String since;
            try (Trial before = stack.trial("a backup under load")) {
                since = SlotRecovery.now(stack);
                BaseBackup.take(old, folder.resolve("backup"));
                FaultStack.write(address.postgres(), before, FORGOTTEN);
                stack.execute("SELECT pg_switch_wal()");
                stack.awaitConfirmed();
                assertThat(before.finish()).matches(Outcome::keepsThePromise);
            }
            old.kill();

            try (TestServer restored = TestServer.start(VERSION, folder.resolve("backup"))) {
                assertThat(storedPosition(stack))
                        .isGreaterThan(Long.parseLong(restored.one("SELECT pg_current_wal_lsn() - '0/0'")));
                address.leadTo(restored.port());
                try (Trial after = stack.trialBeforeEventsFlow("restore from backup, connector ahead")) {
                    after.fault(() -> SlotRecovery.perform(stack, since));

                    assertThat(after.finish()).matches(Outcome::keepsThePromise);
                    assertThat(stack.verify(folder).assertClean().count("unknown"))
                            .isGreaterThanOrEqualTo(FORGOTTEN * 4);
                }
            }
        }
    }

    /** The backup holds events that the connector had not read when the server went. */
    @ParameterizedTest
    @EnumSource(Profile.class)
    void eventsUndeliveredAtTheBackupArriveAfterTheRestore(Profile profile) throws Exception {
        try (TestServer old = TestServer.start(VERSION, folder.resolve("old"));
                ServiceAddress address = ServiceAddress.leadingTo(old.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                Trial trial = stack.trialWithoutLoad("restore from backup, connector behind")) {
            String since = SlotRecovery.now(stack);
            FaultStack.write(address.postgres(), trial, 20);
            await().atMost(SOON).until(() -> trial.outstanding() == 0);
            stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
            FaultStack.write(address.postgres(), trial, 20);
            BaseBackup.take(old, folder.resolve("backup"));
            old.kill();

            try (TestServer restored = TestServer.start(VERSION, folder.resolve("backup"))) {
                address.leadTo(restored.port());
                FaultStack.write(address.postgres(), trial, 20);
                trial.hurt(() -> SlotRecovery.perform(stack, since));
                FaultStack.write(address.postgres(), trial, 20);

                assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            }
        }
    }

    private static long storedPosition(FaultStack stack) {
        String offsets = ConnectCalls.offsets(stack.stack().connect(), OutboxPipeline.CONNECTOR)
                .orElseThrow();
        Matcher position = Pattern.compile("\"lsn\":(\\d+)").matcher(offsets);
        assertThat(position.find()).as(offsets).isTrue();
        return Long.parseLong(position.group(1));
    }
}
