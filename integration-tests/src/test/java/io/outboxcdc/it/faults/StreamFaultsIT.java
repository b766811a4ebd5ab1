package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

import java.io.StringReader;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** What the stream itself may hold, met by a fault at the worst moment. */
class StreamFaultsIT extends PipelineTrials {

    private static final Duration SOON = Duration.ofMinutes(5);
    private static final Aggregate LONG_RUNNING = new Aggregate("slow", "a");
    private static final Aggregate QUICK = new Aggregate("quick", "b");
    private static final Aggregate BULK = new Aggregate("bulk", "c");
    private static final Map<String, String> WITH_MESSAGES =
            Map.of("message.prefix.include.list", "outbox", "transforms.outbox.message.prefix", "outbox");

    @Override
    FaultStack start() {
        return FaultStack.startForThroughput(profile);
    }

    /** A transaction that began before others committed, with a position confirmed in between, and a restart. */
    @Test
    void anOpenTransactionIsWholeAfterARestartBetweenItsRows() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("restart within an open transaction")) {
            for (int round = 0; round < 5; round++) {
                try (Connection open = stack.open();
                        Connection other = stack.open()) {
                    List<UUID> rows = new ArrayList<>(FaultStack.insert(open, "slow", "a", 3));
                    trial.committed(QUICK, commit(other, FaultStack.insert(other, "quick", "b", 3)));
                    rows.addAll(FaultStack.insert(open, "slow", "a", 3));
                    stack.awaitConfirmed();
                    trial.hurt(
                            round % 2 == 0
                                    ? stack::restartConnector
                                    : () -> stack.worker().kill());
                    rows.addAll(FaultStack.insert(open, "slow", "a", 3));
                    trial.committed(LONG_RUNNING, commit(open, rows));
                }
                if (!stack.worker().isAlive()) {
                    stack.worker().start();
                }
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /** The rows of a COPY share a position in the WAL, provided that they bring their {@code created_at} along. */
    @Test
    void aWorkerKillDuringABulkCopyLosesNoEvent() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("COPY with a worker SIGKILL")) {
            for (int round = 0; round < 3; round++) {
                List<UUID> ids =
                        Stream.generate(UUID::randomUUID).limit(100_000).toList();
                trial.committed(BULK, copy(ids));
                awaitOutstandingBelow(trial, 95_000);
                trial.hurt(() -> FaultStack.killAndStart(stack.worker()));
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void aMillionRowsInOneTransactionAreWholeAfterAKillInTheMiddle() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("1,000,000 rows in one transaction, SIGKILL")) {
            try (Connection connection = stack.open()) {
                trial.committed(BULK, commit(connection, FaultStack.insert(connection, "bulk", "c", 1_000_000)));
            }
            awaitOutstandingBelow(trial, 500_000);
            trial.hurt(() -> FaultStack.killAndStart(stack.worker()));

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void columnsAreAddedAndDroppedWhileTheWorkerIsDown() throws Exception {
        try (Trial trial = stack.trial("columns added and dropped, worker down")) {
            trial.fault(() -> {
                stack.worker().kill();
                stack.execute("ALTER TABLE public.outbox ADD COLUMN region text");
                stack.execute("ALTER TABLE public.outbox ALTER COLUMN region SET DEFAULT 'here'");
                Awaitility.await()
                        .atMost(SOON)
                        .until(() -> stack.text("SELECT count(*) > 100 FROM public.outbox WHERE region = 'here'")
                                .equals("t"));
                stack.execute("ALTER TABLE public.outbox DROP COLUMN region");
                stack.worker().start();
            });

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void deletingAndTruncatingTheOutboxMakesNoRecordAndLosesNone() throws Exception {
        try (Trial trial = stack.trial("DELETE and TRUNCATE under load, SIGKILL")) {
            for (int round = 0; round < 3; round++) {
                trial.fault(() -> {
                    stack.execute("DELETE FROM public.outbox");
                    stack.worker().kill();
                    stack.execute("TRUNCATE public.outbox");
                    stack.worker().start();
                });
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void aPreparedTransactionArrivesWhenItIsCommittedAndNotBefore() throws Exception {
        stack.execute("ALTER SYSTEM SET max_prepared_transactions = 10");
        stack.postgres().stop();
        stack.postgres().start();
        try (Trial trial = stack.trialWithoutLoad("prepared transaction over a restart")) {
            List<UUID> rows;
            try (Connection connection = stack.open();
                    Statement statement = connection.createStatement()) {
                rows = FaultStack.insert(connection, "slow", "prepared", 5);
                statement.execute("PREPARE TRANSACTION 'waiting'");
            }
            stack.awaitConfirmed();
            trial.committed(new Aggregate("slow", "prepared"), rows);
            trial.hurt(() -> FaultStack.killAndStart(stack.worker()));
            try (Connection follower = stack.open()) {
                trial.committed(QUICK, commit(follower, FaultStack.insert(follower, "quick", "b", 3)));
            }
            awaitOutstandingBelow(trial, rows.size() + 1);
            assertThat(trial.outstanding()).isEqualTo(rows.size());

            stack.execute("COMMIT PREPARED 'waiting'");

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    @Test
    void oversizedAndPoisonRowsAreDeadLettersAfterAKillAndTheRestFlows() throws Exception {
        new OutboxTable(stack.stack().postgres()).dropAllChecks();
        List<String> poison = List.of(
                "'order', 'a0', to_jsonb(repeat('x', 1100000))",
                "'order', NULL, '{}'",
                "'order', 'a0', NULL",
                "'no topic', 'a0', '{}'");
        int rounds = 2;
        stack.deployAnew(ConnectorVariant.DEAD_LETTERS);
        try (Trial trial = stack.trial("oversized and poison rows under load, SIGKILL")) {
            for (int round = 0; round < rounds; round++) {
                for (String row : poison) {
                    String id = stack.text("INSERT INTO public.outbox (id, aggregate_type, aggregate_id, payload)"
                            + " VALUES (gen_random_uuid(), " + row + ") RETURNING id");
                    trial.committed(new Aggregate("poison", id), List.of(UUID.fromString(id)));
                }
                trial.fault(() -> FaultStack.killAndStart(stack.worker()));
            }

            assertThat(trial.finish())
                    .matches(outcome -> outcome.keepsThePromiseBesideDeadLetters((long) rounds * poison.size()));
        } finally {
            stack.deployAnew(Map.of());
        }
    }

    /** A message has the position of its end, which is also that of the row behind it. */
    @Test
    void rowsAndTransactionalMessagesByTurnsAreWholeAfterAKill() throws Exception {
        stack.deployAnew(WITH_MESSAGES);
        try (Trial trial = stack.trialWithoutLoad("rows and transactional messages by turns, SIGKILL")) {
            for (int round = 0; round < 2; round++) {
                trial.committed(BULK, writeRowsAndMessages(60_000, ""));
                awaitOutstandingBelow(trial, 57_000);
                trial.hurt(() -> FaultStack.killAndStart(stack.worker()));
            }

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        } finally {
            stack.deployAnew(Map.of());
        }
    }

    /** PostgreSQL then sends a row before the message that shares its LSN, so their order is judged apart. */
    @Test
    void rowsAndMessagesOfSubtransactionsComeOnceWhereverTheConnectorIsStopped() throws Exception {
        Map<String, String> settings = new HashMap<>(WITH_MESSAGES);
        settings.put("max.batch.size", "3");
        stack.deployAnew(settings);
        try (Trial trial = stack.trialWithoutLoad("rows and messages of subtransactions by turns, connector restart")) {
            // How many restarts one transaction lasts for depends on the profile and on the machine.
            for (int round = 0, restarts = 0; restarts < 12; round++) {
                assertThat(round - restarts)
                        .as("times that all had arrived before a restart could meet it")
                        .isLessThan(12);
                long waiting = trial.outstanding();
                trial.awaitOutstandingBelow(waiting > 0 ? waiting : commitSubtransactions(trial));
                if (trial.outstanding() > 0) {
                    trial.hurt(stack::restartConnector);
                    restarts++;
                }
            }
            trial.hurt(() -> stack.deployAnew(WITH_MESSAGES));

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        } finally {
            stack.deployAnew(Map.of());
        }
    }

    /** How many events that were. */
    private int commitSubtransactions(Trial trial) throws Exception {
        List<UUID> ids = writeRowsAndMessages(20_000, "EXCEPTION WHEN check_violation THEN RAISE;");
        trial.committed(BULK, everyOther(ids, 0));
        trial.committed(new Aggregate(BULK.type(), "rows"), everyOther(ids, 1));
        return ids.size();
    }

    private static List<UUID> everyOther(List<UUID> ids, int first) {
        return IntStream.iterate(first, n -> n < ids.size(), n -> n + 2)
                .mapToObj(ids::get)
                .toList();
    }

    /** A handler makes a subtransaction of each message. */
    private List<UUID> writeRowsAndMessages(int events, String handler) throws Exception {
        List<UUID> ids = new ArrayList<>();
        try (Connection connection = stack.open();
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    CREATE FUNCTION pg_temp.write(as_row bool) RETURNS uuid LANGUAGE plpgsql AS $$
                    DECLARE
                        event constant uuid := gen_random_uuid();
                    BEGIN
                        IF as_row THEN
                            INSERT INTO public.outbox (id, aggregate_type, aggregate_id, payload) VALUES (event, 'bulk', 'c', '{}');
                        ELSE
                            BEGIN
                                PERFORM pg_logical_emit_message(true, 'outbox',
                                    json_build_object('id', event, 'aggregate_type', 'bulk', 'aggregate_id', 'c', 'payload', 1)::text);
                            %s
                            END;
                        END IF;
                        RETURN event;
                    END
                    $$""".formatted(handler));
            try (ResultSet written = statement.executeQuery(
                    "SELECT pg_temp.write(n % 2 = 0) FROM generate_series(1, " + events + ") AS n")) {
                while (written.next()) {
                    ids.add(written.getObject(1, UUID.class));
                }
            }
            return commit(connection, ids);
        }
    }

    /** Fails when everything has arrived before: the fault would then meet nothing. */
    private static void awaitOutstandingBelow(Trial trial, long rows) {
        trial.awaitOutstandingBelow(rows);
        assertThat(trial.outstanding()).isPositive();
    }

    private static List<UUID> commit(Connection connection, List<UUID> ids) throws Exception {
        connection.commit();
        return ids;
    }

    private List<UUID> copy(List<UUID> ids) throws Exception {
        String rows = IntStream.range(0, ids.size())
                .mapToObj(n -> "%s\tbulk\tc\tChanged\t{\"n\": %d}\tnow\n".formatted(ids.get(n), n))
                .collect(Collectors.joining());
        try (Connection connection = stack.open()) {
            connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn(
                            "COPY public.outbox (id, aggregate_type, aggregate_id, event_type, payload, created_at) FROM STDIN",
                            new StringReader(rows));
            connection.commit();
        }
        return ids;
    }
}
