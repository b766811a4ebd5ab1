package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.operations.recovery.selection.SkipReason;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

import static org.assertj.core.api.Assertions.assertThat;

/** Which rows a recovery publishes, and why it skips the others, on a server without commit timestamps. */
@Tag("ci")
class SelectionIT extends SelectionCase {
    private static final String PERMANENT_WRITES = """
            SELECT coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del), 0) FROM pg_stat_xact_user_tables WHERE schemaname ~ '^public$|_cdc'""";

    /** In a history, {@code a1} is an event with a record, and {@code -a1} one without. {@link SelectionCase} has the other steps. */
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # history | mode, if not MANUAL | published | skipped | uncertain | holds deleted
            # Records and dead letters
            a1 a2 -a3 -b1                                           |                | a3 b1 | RECORD=2                 | 0 | 0
            a1 -a2 b1 a3                                            |                | a2 a3 | RECORD=2                 | 0 | 0
            a1 copy:a2                                              |                | a2    | RECORD=1                 | 0 | 0
            a1 update:a1 a2                                         |                |       | RECORD=2                 | 0 | 0
            letter:a1 a2 -a3                                        |                | a3    | RECORD=1, DEAD_LETTER=1  | 0 | 0
            letter:a1 a2 update:a1                                  |                | a1    | RECORD=1                 | 0 | 0
            discard:a1 a2                                           |                |       | RECORD=1, DISCARDED=1    | 0 | 0
            # Holds
            letter:a1 holding:a1 held:a2 -a3                        |                | a3    | DEAD_LETTER=1, HELD=1    | 0 | 0
            letter:a1 held:a2 -a3                                   |                | a1 a3 | HELD=1                   | 0 | 0
            -a1 uncommitted:a2                                      |                | a1 a2 |                          | 0 | 1
            a1 released:a1 released:a2                              |                |       | RECORD=1, HELD=1         | 0 | 1
            # The audit. Rows before a checkpoint are not compared.
            audit a1 audit -a2                                      |                | a2    |                          | 0 | 0
            compact audit a1 audit expire -a2                       |                | a2    | VERIFIED=1               | 1 | 0
            audit b1 -a1 audit accept                               |                |       | RECORD=1, ACCEPTED=1     | 0 | 0
            audit -a1 a2 audit                                      | UNATTENDED     |       | RECORD=1, OPEN_FINDING=1 | 0 | 0
            # Removed records without evidence
            a1 expire a2                                            |                | a1 a2 |                          | 1 | 0
            a1 expire a2                                            | SKIP_UNCERTAIN |       | RECORD=1, UNCERTAIN=1    | 1 | 0
            # Passed transactions
            start a1 b1 expire a2 pass -a3 -b2                      | UNATTENDED     | a3 b2 | RECORD=1, PASSED=2       | 0 | 0
            compact start -a1 a2 -b1 pass                           |                | b1    | RECORD=1, PASSED=1       | 0 | 0
            a1 reregister a2 start-at-slot pass expire              |                |       | PASSED=2                 | 0 | 0
            start a1 pass a2 expire                                 |                | a2    | PASSED=1                 | 0 | 0
            start a1 pass a2 pass-beside-open expire -b1            |                | a2 b1 | PASSED=1                 | 1 | 0
            start a1 pass -b1 a2 pass-beside-open                   |                | b1    | RECORD=2                 | 0 | 0
            # What they must not excuse
            start a1 -b1 pass                                       |                | b1    | RECORD=1                 | 0 | 0
            start a1 pass expire delete-topic                       |                | a1    |                          | 0 | 0
            start a1 pass delete-topic hide-topic                   |                | a1    |                          | 1 | 0
            -a1 start b1 pass expire                                |                | a1    | PASSED=1                 | 1 | 0
            -a1 start b1 update:a1 pass expire                      |                | a1    | PASSED=1                 | 1 | 0
            -a1 accept-loss reregister b1 start-at-slot pass expire |                | a1    | PASSED=1                 | 1 | 0
            start -a1 republish b1 pass expire                      |                | a1    | PASSED=1                 | 1 | 0
            start -a1 rewrite b1 pass expire                        |                | a1    | PASSED=1                 | 1 | 0
            start b1 pass -a1 reuse-xids expire                     |                | a1    | PASSED=1                 | 1 | 0
            start a1 expire a2 -a3 pass                             |                | a3    | RECORD=1, PASSED=1       | 1 | 0
            start b1 uncommitted:a1 pass expire                     |                | a1    | PASSED=1                 | 1 | 1
            audit start b1 -a1 audit pass expire                    |                | a1    | PASSED=1                 | 0 | 0
            """)
    void theEvidenceDecides(
            String history,
            AbsencePolicy.@Nullable Mode mode,
            @Nullable String published,
            @Nullable String skipped,
            long uncertain,
            int holdsDeleted)
            throws Exception {
        database.apply();
        play(history);

        try (Connection connection = database.connect()) {
            MissingEvents missing = kafka.selection(connection, connector, PriorEvidence.CHECKPOINTS)
                    .compare(passed())
                    .missingEvents(AbsencePolicy.of(Objects.requireNonNullElse(mode, AbsencePolicy.Mode.MANUAL)));
            connection.setAutoCommit(false);
            Selected selected = missing.selectCompared();

            String names =
                    "SELECT (SELECT event_type FROM outbox WHERE id = queued.id::uuid) FROM %s AS queued ORDER BY %s"
                            .formatted(selected.rows().table(), RowOrder.COLUMNS);
            assertThat(String.join(" ", Sql.texts(connection, names))).isEqualTo(Objects.toString(published, ""));
            assertThat(selected.account().skipped()).hasToString("{" + Objects.toString(skipped, "") + "}");
            assertThat(selected.removed().uncertain()).isEqualTo(uncertain);
            assertThat(Sql.number(connection, PERMANENT_WRITES)).isZero();
            selected.holds().apply(connection);
            assertThat(Sql.number(connection, PERMANENT_WRITES)).isEqualTo(holdsDeleted);
        }
    }

    /** So many missing rows are found by a scan instead of the index. */
    @Test
    void everyRowOfALargeIncidentIsAccountedFor() throws Exception {
        database.apply();
        database.run("ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal");
        play("start");
        deliver(40_000);
        play("expire");
        deliver(10_000);
        play("pass");
        write("order", 20_000);

        try (Connection connection = RecoverySession.open(Recovery.address(database), Duration.ofMinutes(1))) {
            MissingEvents missing = kafka.selection(connection, connector, PriorEvidence.NONE)
                    .compare(passed())
                    .missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.UNATTENDED));
            connection.setAutoCommit(false);
            Selected selected = missing.selectCompared();

            assertThat(selected.rows().size()).isEqualTo(20_000);
            assertThat(selected.account().skipped())
                    .isEqualTo(Map.of(SkipReason.PASSED, 40_000L, SkipReason.RECORD, 10_000L));
        }
    }
}
