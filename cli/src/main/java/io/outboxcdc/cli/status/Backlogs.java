package io.outboxcdc.cli.status;

import io.outboxcdc.admin.deadletter.DeadLetterReader;
import io.outboxcdc.admin.inbox.ParkedMessages;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.read.InsertCounts;
import io.outboxcdc.admin.internal.state.InsertCount;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.service.ConnectionFailure;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the write rate, unresolved dead letters and parked messages. Each may be unknown without affecting the others. */
final class Backlogs implements AutoCloseable {
    private final DatabaseAddress database;
    private final OutboxTables tables;
    private final Map<String, String> kafka;
    private @Nullable TopicScanner scanner;
    private @Nullable DeadLetterReader letters;
    private Optional<InsertCount> inserts;

    private interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    Backlogs(DatabaseAddress database, OutboxTables tables, Map<String, String> kafka) {
        this.database = database;
        this.tables = tables;
        this.kafka = kafka;
        this.inserts = countInserts();
    }

    /** Events written per second since the last call. */
    Optional<Double> rate() {
        Optional<InsertCount> before = inserts;
        inserts = countInserts();
        return inserts.flatMap(now -> before.flatMap(now::perSecondSince));
    }

    Optional<Reading<Long>> deadLetters() {
        return kafka.isEmpty()
                ? Optional.empty()
                : Optional.of(read(connection -> {
                    if (letters == null) {
                        scanner = new TopicScanner(kafka);
                        letters = new DeadLetterReader(scanner);
                    }
                    List<String> topics = tables.connector()
                            .map(Pipeline::deadLetterTopics)
                            .orElse(List.of(EventTopics.SHIPPED_DEAD_LETTERS));
                    return letters.unresolved(connection, tables.routed(connection), topics).values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
                }));
    }

    Reading<Long> parked() {
        return read(connection -> {
            ParkedMessages parked = ParkedMessages.read(connection);
            if (parked.total() == 0 && !parked.unreadable().isEmpty()) {
                throw new SQLException("cannot read " + parked.unreadable() + ". " + ParkedMessages.UNREADABLE_FIX);
            }
            return parked.total();
        });
    }

    @Override
    public void close() {
        if (scanner != null) {
            scanner.close();
        }
    }

    private Optional<InsertCount> countInserts() {
        return read(connection -> InsertCounts.read(
                        connection,
                        tables.routed(connection).stream().map(TableId::sql).toList()))
                .value()
                .flatMap(count -> count);
    }

    private <T> Reading<T> read(Query<T> query) {
        try (Connection connection = database.connect()) {
            connection.setNetworkTimeout(Runnable::run, 20_000);
            return Reading.known(query.on(connection));
        } catch (SQLException | KafkaException | CommandFailure e) {
            return Reading.unknown(ConnectionFailure.why(e));
        }
    }
}
