package io.outboxcdc.it.sql.connector;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares what the slot commands decode from pgoutput with what was written, for random transactions and message contents. */
@Tag("ci")
class PgoutputFuzzIT extends EachPostgresVersion {
    /** Prefixes of each other, message type letters, and multi-byte text. */
    private static final List<String> PREFIXES =
            List.of("outbox", "outbo", "outbox2", "I", "C", "bücher", "büche", "注文", "a\\000", "it's");

    /** The counts by prefix, with inserts under the empty prefix, of one committed transaction. */
    private record Committed(Lsn end, Instant time, Map<String, Long> events) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void undeliveredEventsAreCountedExactly(long seed) throws SQLException {
        database.apply();
        Random random = new Random(seed);
        List<Committed> log = new ArrayList<>();
        for (int transaction = 0; transaction < 60; transaction++) {
            log.add(write(random));
        }

        for (String prefix : PREFIXES) {
            int from = random.nextInt(log.size() / 2);
            int to = log.size() / 2 + random.nextInt(log.size() / 2);
            long expected = log.subList(from + 1, to + 1).stream()
                    .mapToLong(each ->
                            each.events().getOrDefault("", 0L) + each.events().getOrDefault(prefix, 0L))
                    .sum();
            Lsn end = log.get(to).end();

            assertThat(count(prefix, log.get(from).end(), Instant.now(), end))
                    .as("%s, by position", prefix)
                    .isEqualTo(expected);
            // Commit times are compared with a tolerance of ten seconds.
            assertThat(count(prefix, end, log.get(from).time().minusSeconds(10), end))
                    .as("%s, by commit time", prefix)
                    .isEqualTo(expected);
        }
    }

    private Committed write(Random random) throws SQLException {
        Map<String, Long> events = new HashMap<>();
        database.run("BEGIN");
        for (int left = random.nextInt(8); left > 0; left--) {
            String prefix = random.nextInt(4) == 0 ? "" : PREFIXES.get(random.nextInt(PREFIXES.size()));
            byte[] content = new byte[random.nextInt(40)];
            random.nextBytes(content);
            database.run(
                    "SAVEPOINT step",
                    prefix.isEmpty()
                            ? Events.INSERT
                            : "SELECT pg_logical_emit_message(true, $$%s$$, decode('%s', 'hex'))"
                                    .formatted(prefix, HexFormat.of().formatHex(content)));
            if (random.nextInt(6) == 0) {
                database.run("ROLLBACK TO step");
            } else {
                events.merge(prefix, 1L, Long::sum);
            }
            // Shorter than the fields that are read from other message types.
            database.run("RELEASE step", "SELECT pg_logical_emit_message(%s, '', '')".formatted(random.nextBoolean()));
        }
        boolean commits = random.nextInt(6) > 0;
        database.run(commits ? "COMMIT" : "ROLLBACK");
        return new Committed(
                Lsn.parse(database.one("SELECT pg_current_wal_flush_lsn()")),
                Instant.now(),
                commits ? events : Map.of());
    }

    private long count(String prefix, Lsn offset, Instant storedAt, Lsn end) throws SQLException {
        Optional<Lsn> position = Optional.of(offset);
        ConnectorFacts reader = new ConnectorFacts(
                "outbox",
                "",
                new ReportedState("outbox", RunState.STOPPED, "", List.of()),
                Map.of(
                        "slot.name",
                        "outbox",
                        "publication.name",
                        "outbox",
                        "transforms",
                        "outbox",
                        "transforms.outbox.type",
                        "io.outboxcdc.router.OutboxRouter",
                        "transforms.outbox.message.prefix",
                        prefix),
                Reading.known(Optional.of(new ConnectorOffset(Map.of(
                        "lsn_commit",
                        position.orElseThrow().position(),
                        "lsn_proc",
                        position.orElseThrow().position(),
                        "lsn",
                        position.orElseThrow().position(),
                        "ts_usec",
                        ChronoUnit.MICROS.between(Instant.EPOCH, storedAt))))));
        try (Connection connection = database.connect()) {
            SlotContext found = new SlotDatabase(connection, "outbox").read(Optional.of(reader));
            Loss loss = new LossEstimator(connection, database.address("postgres"), "outbox")
                    .of(found, new SlotOperation.Advance(end));
            return loss.count()
                    .orElseThrow(() -> new AssertionError(loss.uncounted()))
                    .events();
        }
    }
}
