package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.SimulatedWorker;
import io.outboxcdc.it.sql.fixture.SimulatedWorker.Row;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The stored holds agree with Kafka after a crash at any record. {@code -Dhold.seeds} runs more sequences. */
class HoldLedgerIT extends EachPostgresVersion {

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    @BeforeEach
    void install() throws SQLException {
        database.apply();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("hold.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("ci")
    void everyAggregateArrivesWholeAndInOrder(int seed) throws Exception {
        Random random = new Random(seed);
        boolean exactlyOnce = seed % 2 == 0;
        Map<String, Row> expected = new LinkedHashMap<>();
        Set<String> resolved = new HashSet<>();
        try (SimulatedWorker worker = new SimulatedWorker(database, "outbox", exactlyOnce)) {
            worker.oneTransaction = seed % 4 >= 2;
            worker.restart();
            for (int step = 0; step < 600; step++) {
                int choice = random.nextInt(100);
                if (choice < 45) {
                    Row row =
                            new Row("e" + step, random.nextBoolean() ? "order" : "cart", "k" + random.nextInt(3), "{}");
                    expected.put(row.id(), row);
                    worker.wal.add(sometimesInvalid(row, random));
                } else if (choice < 75) {
                    worker.poll(1 + random.nextInt(12), random.nextInt(8) == 0 ? random.nextInt(6) : Integer.MAX_VALUE);
                } else if (choice < 85) {
                    worker.acknowledge(random.nextInt(10));
                } else if (choice < 91) {
                    worker.storeOffset();
                } else if (choice < 98) {
                    resolveLetters(worker, expected, resolved, random);
                } else if (choice < 99) {
                    worker.reconnect();
                } else {
                    database.query(
                            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = 'outbox_cdc' AND datname = current_database()");
                }
            }
            deliverUntil(worker, () -> {
                resolveLetters(worker, expected, resolved, random);
                return Stream.of(ORDERS, "outbox.event.cart")
                                        .flatMap(topic -> worker.ids(topic).stream())
                                        .distinct()
                                        .count()
                                >= expected.size()
                        && isEmpty();
            });

            Map<String, List<Row>> byAggregate =
                    expected.values().stream().collect(Collectors.groupingBy(row -> row.type() + row.key()));
            for (List<Row> rows : byAggregate.values()) {
                Stream<String> arrived = worker
                        .ids("outbox.event." + rows.get(0).type())
                        .stream()
                        .filter(id -> expected.get(id).key().equals(rows.get(0).key()));
                assertThat(exactlyOnce ? arrived : arrived.distinct())
                        .as("seed " + seed)
                        .containsExactlyElementsOf(rows.stream().map(Row::id).toList());
            }
        }
    }

    @Test
    void aLongQueueIsReleasedWhileItsWriterContinues() throws Exception {
        try (SimulatedWorker worker = holding()) {
            IntStream.rangeClosed(3, 9_000).forEach(id -> worker.wal.add(valid(id)));
            worker.wal.add(valid(1));

            deliverUntil(worker, () -> {
                IntStream.range(0, 50).forEach(each -> worker.wal.add(valid(worker.wal.size())));
                return worker.ids(ORDERS).size() > 9_000 && isEmpty();
            });
            worker.deliver();

            assertThat(worker.ids(ORDERS))
                    .isEqualTo(IntStream.range(1, worker.wal.size())
                            .mapToObj(String::valueOf)
                            .toList());
        }
    }

    @Test
    void beyondTheLimitTheTaskFailsAndLosesNothing() throws Exception {
        try (SimulatedWorker worker = holding()) {
            worker.config.put("transforms.r.hold.max.aggregates", "2");
            worker.restart();
            worker.wal.addAll(List.of(new Row("b", "order", "b", null), new Row("c", "order", "c", null), valid(1)));

            assertThatThrownBy(() -> deliverUntil(worker, () -> false)).hasMessageStartingWith("HOLD_LIMIT:");
            assertThat(worker.ids(LETTERS)).containsExactly("1", "b");
            worker.config.remove("transforms.r.hold.max.aggregates");
            worker.restart();

            deliverUntil(worker, () -> worker.ids(ORDERS).equals(List.of("1", "2")));
            assertThat(worker.ids(LETTERS)).containsExactly("1", "b", "c");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "table.fields.additional.placement, tenant:header",
        "table.field.event.payload, body",
        "table.include.list, public.renamed"
    })
    void heldEventsAreReleasedUnderSettingsThatNoLongerFitTheirRows(String option, String value) throws Exception {
        try (SimulatedWorker worker = holding()) {
            worker.config.put("transforms.r." + option, value);
            database.run("INSERT INTO outbox_hold_decision (event_id, source_lsn) VALUES ('1', '0/1')");
            worker.restart();

            deliverUntil(worker, () -> !worker.ids(ORDERS).isEmpty());

            assertThat(worker.ids(ORDERS)).containsExactly("2");
            assertThat(worker.kafka.get(1).value()).isEqualTo("{}");
        }
    }

    @Test
    void aMissingPrivilegeToKeepRowsShowsAtTheStart() throws Exception {
        try (SimulatedWorker worker = holding()) {
            assertThat(worker.disabled.label()).isEmpty();
            database.run("REVOKE EXECUTE ON FUNCTION outbox_keep_rows FROM outbox_cdc");

            worker.restart();

            assertThat(worker.disabled.label()).isEqualTo("KEPT_ROWS");
        }
    }

    @Test
    void holdingCannotBeTurnedOffWhileEventsWait() throws Exception {
        try (SimulatedWorker worker = holding()) {
            worker.config.put("transforms.r.on.invalid.event", "dead-letter");

            assertThatThrownBy(worker::restart).hasMessageStartingWith("HOLDS_REMAIN:");
        }
    }

    @Test
    void theConnectorDoesNotOvertakeWhatTheRelayHolds() throws Exception {
        try (SimulatedWorker worker = holding()) {
            database.run("UPDATE outbox_held SET slot_name = ''");

            assertThatThrownBy(worker::restart).hasMessageStartingWith("HOLDS_REMAIN:");
        }
    }

    @Test
    void aLetterProtectsItsRowFromRetentionBeforeItIsSent() throws Exception {
        try (SimulatedWorker worker = new SimulatedWorker(database, "outbox", true)) {
            worker.config.put("transforms.r.on.invalid.event", "dead-letter");
            String large = SimulatedWorker.storedId(database);
            worker.wal.addAll(List.of(new Row(large, "order", "a", "x".repeat(2_000_000)), valid(2)));
            worker.restart();

            worker.deliver();

            assertThat(database.query("SELECT event_id FROM outbox_kept_row")).containsExactly(large);
        }
    }

    @Test
    void retentionLearnsALowerLimitAndKeepsItAfterItIsRaised() throws Exception {
        try (SimulatedWorker worker = new SimulatedWorker(database, "outbox", true)) {
            for (String limit : List.of("50000", "500000")) {
                worker.config.put("transforms.r.max.record.bytes", limit);
                worker.restart();
                worker.deliver();

                assertThat(database.one("SELECT large_row_bytes FROM outbox_upkeep"))
                        .isEqualTo("45000");
            }
        }
    }

    @Test
    void aSupersededTaskCannotChangeTheHolds() throws Exception {
        try (SimulatedWorker worker = holding()) {
            database.run("UPDATE outbox_hold_reader SET first_step = first_step + 1");
            worker.wal.add(valid(3));

            worker.deliver();

            assertThat(database.query("SELECT event_id FROM outbox_waiting ORDER BY place"))
                    .containsExactly("1", "2");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        "poll crash, false",
        "poll crash poll crash, false",
        "store poll crash, false",
        "poll reconnect, false",
        "poll crash, true",
        "store poll crash, true",
        "store poll crash poll reconnect, true"
    })
    void aFrozenWorkersOffsetDoesNotSkipHeldEventsThatItsSuccessorsHaveUndone(String successors, boolean oneTransaction)
            throws Exception {
        try (SimulatedWorker worker = heldButNotStored(oneTransaction)) {
            Runnable wake = worker.freeze();
            for (String action : successors.split(" ", -1)) {
                switch (action) {
                    case "poll" -> worker.poll(10, Integer.MAX_VALUE);
                    case "crash" -> worker.restart();
                    case "reconnect" -> worker.reconnect();
                    case "store" -> storeAfterOneRow(worker);
                    default -> assertThat(action).isEmpty();
                }
            }

            wake.run();

            worker.restart();
            worker.restart(); // the frozen worker's offset is still the stored one
            worker.wal.add(valid(1));
            deliverUntil(worker, () -> worker.ids(ORDERS).contains("2"));

            assertThat(worker.ids(ORDERS).stream().distinct()).containsExactly("3", "1", "2");
        }
    }

    @Test
    void aFrozenWorkersOffsetThatItsSuccessorHasPassedIsNoGap() throws Exception {
        try (SimulatedWorker worker = heldButNotStored(false)) {
            worker.storeOffset();
            Runnable wake = worker.freeze();
            worker.wal.addAll(List.of(new Row("4", "order", "b", "{}"), valid(5)));
            storeAfterOneRow(worker);
            worker.poll(10, Integer.MAX_VALUE);
            worker.restart();

            wake.run();
            worker.restart();
            worker.restart();
            worker.wal.add(valid(1));

            deliverUntil(worker, () -> worker.ids(ORDERS).containsAll(List.of("1", "2", "3", "4", "5")));
        }
    }

    @Test
    void anOffsetThatIsStoredAfterSeveralReconnectsIsNoGap() throws Exception {
        try (SimulatedWorker worker = heldButNotStored(true)) {
            worker.restart();
            worker.poll(10, Integer.MAX_VALUE);
            worker.reconnect();
            worker.reconnect();
            worker.acknowledge(Integer.MAX_VALUE);
            worker.storeOffset();
            worker.restart();
            worker.restart();

            worker.wal.add(valid(1));

            deliverUntil(worker, () -> worker.ids(ORDERS).containsAll(List.of("1", "2", "3")));
        }
    }

    @Test
    void holdsThatTheDatabaseHasLostAreAGap() throws Exception {
        try (SimulatedWorker worker = holding()) {
            database.run("DELETE FROM outbox_held", "UPDATE outbox_hold_reader SET version = 0");

            assertThatThrownBy(worker::restart).hasMessageStartingWith("OFFSET_GAP:");
        }
    }

    private SimulatedWorker holding() throws Exception {
        SimulatedWorker worker = new SimulatedWorker(database, "outbox", true);
        worker.wal.addAll(List.of(new Row("1", "order", "a", null), valid(2)));
        worker.restart();
        worker.deliver();
        worker.deliver();
        return worker;
    }

    /** At-least-once. Kafka has acknowledged an event after the held event 2, but the stored offset is before the dead letter. */
    private SimulatedWorker heldButNotStored(boolean oneTransaction) throws Exception {
        SimulatedWorker worker = new SimulatedWorker(database, "outbox", false);
        worker.oneTransaction = oneTransaction;
        worker.restart();
        worker.deliver();
        worker.wal.addAll(List.of(new Row("1", "order", "a", null), valid(2), new Row("3", "order", "b", "{}")));
        worker.poll(10, Integer.MAX_VALUE);
        worker.acknowledge(Integer.MAX_VALUE);
        return worker;
    }

    private static void storeAfterOneRow(SimulatedWorker worker) throws InterruptedException {
        worker.poll(1, Integer.MAX_VALUE);
        worker.acknowledge(Integer.MAX_VALUE);
        worker.storeOffset();
    }

    private static Row valid(int id) {
        return new Row(String.valueOf(id), "order", "a", "{}");
    }

    private static Row sometimesInvalid(Row row, Random random) {
        return switch (random.nextInt(14)) {
            case 0 -> new Row(row.id(), row.type(), row.key(), null);
            case 1 -> new Row(row.id(), " ", row.key(), row.payload());
            default -> row;
        };
    }

    private void resolveLetters(SimulatedWorker worker, Map<String, Row> expected, Set<String> resolved, Random random)
            throws SQLException {
        for (SourceRecord letter : worker.kafka) {
            if (letter.topic().equals(LETTERS) && random.nextBoolean()) {
                String id = SimulatedWorker.header(letter, "id");
                String lsn = SimulatedWorker.header(letter, "outbox.source.lsn");
                if (!resolved.add(lsn)) {
                    continue;
                }
                if (random.nextInt(6) == 0) {
                    expected.remove(id);
                    database.run("INSERT INTO outbox_hold_decision (event_id, source_lsn) VALUES ('%s', '%s')"
                            .formatted(id, lsn));
                } else {
                    worker.wal.add(sometimesInvalid(expected.get(id), random));
                }
            }
        }
    }

    private boolean isEmpty() throws SQLException {
        return database.one("SELECT count(*) FROM outbox_held").equals("0");
    }

    private static void deliverUntil(SimulatedWorker worker, Callable<Boolean> done) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    worker.deliver();
                    return done.call();
                });
    }
}
