package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.OutboxFacts;
import io.outboxcdc.admin.internal.state.PendingReplay;
import io.outboxcdc.admin.internal.state.PublicationFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.ServerFacts;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.sql.TableName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads one database over one connection, which is kept, and made anew with growing pauses after a failure. Everything is
 * bounded: a server that hangs costs seconds. Not thread-safe.
 */
public final class PostgresReader implements AutoCloseable {

    /** How the monitor shows in {@code pg_stat_activity}. */
    public static final String APPLICATION_NAME = "slot-monitor";

    private static final Logger LOG = LoggerFactory.getLogger(PostgresReader.class);
    private static final int TABLE_SIZES_EVERY = 12;

    private final DatabaseTarget target;
    private final ReconnectingSession connection;
    private final List<StandbyReader> standbys;
    private final Replies replies = new Replies();
    private final Map<String, OutboxFacts> outboxes = new HashMap<>();
    private final Publications publications;
    private final Capabilities capabilities;
    private List<TableName> measured = List.of();
    private int samples;

    /** Reads this database; connects at the first reading. */
    public PostgresReader(DatabaseTarget target) {
        this.target = target;
        this.capabilities = new Capabilities(target.name());
        this.publications = new Publications(target.slots());
        this.connection = new ReconnectingSession(target.jdbcUrl(), target);
        this.standbys = target.standbyUrls().stream()
                .map(url -> new StandbyReader(url, target))
                .toList();
    }

    /** The state of the server, its slots and its publications. */
    public Reading<ServerFacts> read() {
        Reading<ServerFacts> facts = connection.attempt(open -> {
            List<TableName> tables = target.slots().stream()
                    .flatMap(slot -> publications.tables(slot).stream())
                    .toList();
            if (samples++ % TABLE_SIZES_EVERY == 0 || !tables.equals(measured)) {
                measured = tables;
                readOutboxes(open);
            }
            return new ServerReading(open, target, replies, capabilities)
                    .read(publications, Map.copyOf(outboxes), new RelayReading(open).read(tables));
        });
        if (facts.value().filter(ServerFacts::inRecovery).isPresent()) {
            // It may have been the primary, and the name lead to another server by now.
            connection.close();
        }
        return standbys.isEmpty()
                ? facts
                : facts.map(known ->
                        known.with(standbys.stream().map(StandbyReader::read).toList()));
    }

    /** The objects of a slot's pipeline. Later samples read the same pipeline. */
    public Reading<PublicationFacts> publication(ExpectedSlot slot, Pipeline pipeline) {
        return connection.attempt(open -> publications.read(open, slot, pipeline));
    }

    /** The end of the WAL now. */
    public Optional<Lsn> head() {
        return connection
                .attempt(open -> new Queries(open)
                        .list(ServerSql.HEAD, row -> Lsn.parse(row.getString(1)))
                        .get(0))
                .value();
    }

    /**
     * Writes a heartbeat into the WAL, so that a reader with nothing to read has something to confirm.
     *
     * @throws SQLException when that cannot be
     */
    public void emitHeartbeat() throws SQLException {
        try (Statement statement = connection.open().createStatement()) {
            statement.execute(ServerSql.HEARTBEAT);
        }
    }

    /**
     * Notes in {@code outbox_slot} that a slot owes events.
     *
     * @return false when there was nothing to note: it was known, is settled, or {@code outboxctl} has moved the slot
     * @throws SQLException when that cannot be
     */
    public boolean keepEvents(ExpectedSlot slot, PendingReplay debt) throws SQLException {
        Connection open = connection.open();
        open.setAutoCommit(false);
        try (Statement begin = open.createStatement();
                PreparedStatement note =
                        open.prepareStatement(publications.table(slot).rewriteOutbox(ServerSql.KEEP_EVENTS))) {
            begin.execute(ServerSql.BEGIN_TO_WRITE);
            note.setString(1, slot.slot());
            note.setString(2, debt.registered().toString());
            note.setString(3, debt.movedTo().map(Lsn::toString).orElse(null));
            try (ResultSet row = note.executeQuery()) {
                boolean noted = row.next() && row.getBoolean(1);
                open.commit();
                open.setAutoCommit(true);
                return noted;
            }
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void close() {
        connection.close();
        standbys.forEach(StandbyReader::close);
    }

    /** One that cannot be read, as while somebody has locked it, stays as it was, and costs the others nothing. */
    private void readOutboxes(Connection open) {
        for (ExpectedSlot slot : target.slots()) {
            try {
                outboxes.put(slot.slot(), new TableReading(open).read(publications.tables(slot)));
            } catch (SQLException e) {
                if (!outboxes.containsKey(slot.slot())) {
                    LOG.warn(
                            "Cannot read the size and partitions of {} in {}, so their alerts cannot fire: {}",
                            slot.table(),
                            target,
                            e.getMessage());
                }
            }
        }
    }
}
