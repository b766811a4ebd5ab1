package io.outboxcdc.health.read;

import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.PendingReplay;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Samples one database over one connection with short timeouts. Not thread-safe. */
public final class PostgresReader implements AutoCloseable {

    public static final String APPLICATION_NAME = "slot-monitor";

    private static final Logger LOG = LoggerFactory.getLogger(PostgresReader.class);
    private static final int TABLE_SIZES_EVERY = 12;

    private final DatabaseTarget configured;
    private final ReconnectingSession connection;
    private final List<StandbyReader> standbys;
    private final SuffixSearch search = new SuffixSearch();
    private final Replies replies = new Replies();
    private final Map<String, OutboxFacts> outboxes = new HashMap<>();
    private final Publications publications;
    private final Capabilities capabilities;
    private List<TableName> measured = List.of();
    private DatabaseTarget target;
    private int samples;
    private @Nullable OutboxStores stores;
    private ServerReading.@Nullable Result latest;

    public PostgresReader(DatabaseTarget target) {
        this.configured = target;
        this.target = target;
        this.capabilities = new Capabilities(target.name());
        this.publications = new Publications();
        this.connection = new ReconnectingSession(target.jdbcUrl(), target);
        this.standbys = target.standbyUrls().stream()
                .map(url -> new StandbyReader(url, target))
                .toList();
    }

    /** The state of the server, its slots and its publications. */
    public Reading<ServerFacts> read() {
        Reading<ServerFacts> facts = connection.attempt(open -> {
            OutboxStores sampled = new OutboxStores(open);
            stores = sampled;

            if (configured.discovers()) {
                target = configured.watching(RegisteredSlots.addTo(configured, sampled, search));
            }
            publications.watch(target.slots());
            List<TableName> tables = target.slots().stream()
                    .filter(slot -> !publications.isTableFree(slot))
                    .flatMap(slot -> publications.tables(slot).stream())
                    .toList();
            if (samples++ % TABLE_SIZES_EVERY == 0 || !tables.equals(measured)) {
                measured = tables;
                readOutboxes(sampled);
            } else {
                countInserts(sampled);
            }
            latest = new ServerReading(sampled, target, replies, capabilities)
                    .read(publications, Map.copyOf(outboxes), new RelayReading(sampled, search).read(tables));
            return latest.facts();
        });
        if (facts.value().filter(ServerFacts::inRecovery).isPresent()) {
            // After a failover, the address may resolve to the new primary.
            connection.close();
        }
        return standbys.isEmpty()
                ? facts
                : facts.map(known ->
                        known.with(standbys.stream().map(StandbyReader::read).toList()));
    }

    /** The target, including the registered slots that the last sample found. */
    public DatabaseTarget target() {
        return target;
    }

    /** The objects of a slot's pipeline. Later samples read the same pipeline. */
    public Reading<PublicationFacts> publication(ExpectedSlot slot, Pipeline pipeline, ServerFacts server) {
        return connection.attempt(open -> publications.read(
                stores(open), server.settings(), server.allSlots().values(), slot, pipeline));
    }

    /** Makes the next sample read the tables' statistics, which most samples skip. */
    public void expireTableStatistics() {
        samples = 0;
    }

    /** The end of the WAL now. */
    public Optional<Lsn> head() {
        return connection
                .attempt(open -> Lsn.parse(Sql.text(open, ServerSql.head(capabilities))))
                .value();
    }

    /** As of the last successful sample. */
    public Optional<ServerIdentity> identity() {
        return Optional.ofNullable(latest).map(ServerReading.Result::identity);
    }

    public Reading<Optional<RecordedCluster>> recordedCluster(ExpectedSlot slot) {
        return connection.attempt(
                open -> RecordedCluster.read(stores(open), List.of(slot.slot()), publications.tables(slot)));
    }

    /** How far this machine's clock was ahead of the server's in the last successful sample. */
    public Duration clockOffset() {
        return latest == null ? Duration.ZERO : latest.clockOffset();
    }

    /** Those of the locks that any session holds. */
    public Reading<List<AdvisoryLock>> heldLocks(List<AdvisoryLock> locks) {
        return connection.attempt(open -> AdvisoryLock.held(open, locks));
    }

    /** Gives an idle connector something to confirm. */
    public void emitHeartbeat() throws SQLException {
        Sql.execute(connection.open(), ServerSql.HEARTBEAT);
    }

    /** Ends a walsender that blocks the checkpointer. Returns false if it no longer does. */
    public boolean endBlockedSender(String slot, int pid) throws SQLException {
        return Sql.first(connection.open(), ServerSql.END_BLOCKED_SENDER, row -> row.getBoolean(1), slot, pid)
                .orElse(false);
    }

    /** Suspends retention. Returns false if the replay is already recorded or done, or {@code outboxctl} moved the slot. */
    public boolean keepEvents(ExpectedSlot slot, PendingReplay replay) throws SQLException {
        Connection open = connection.open();
        try {
            return SqlTransactions.call(open, () -> {
                Sql.execute(open, ServerSql.BEGIN_TO_WRITE);
                return Sql.isTrue(
                        open,
                        ServerSql.KEEP_EVENTS.formatted(OutboxStore.locate(open, publications.table(slot))
                                .sql("keep_events")),
                        slot.slot(),
                        replay.registered().toString(),
                        replay.movedTo().map(Lsn::toString).orElse(null));
            });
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

    /** The stores of the current sample, unless its connection has failed since. */
    private OutboxStores stores(Connection open) {
        return stores != null && stores.connection().equals(open) ? stores : new OutboxStores(open);
    }

    private void countInserts(OutboxStores sampled) throws SQLException {
        for (ExpectedSlot slot : target.slots()) {
            OutboxFacts known = outboxes.get(slot.slot());
            if (known != null) {
                outboxes.put(
                        slot.slot(),
                        new TableReading(sampled, slot.slot()).withWrites(known, publications.tables(slot)));
            }
        }
    }

    /** Reads the outboxes' statistics. A table that cannot be read, such as a locked one, keeps its last values. */
    private void readOutboxes(OutboxStores sampled) {
        for (ExpectedSlot slot : target.slots()) {
            if (publications.isTableFree(slot)) {
                outboxes.remove(slot.slot());
                continue;
            }
            try {
                outboxes.put(slot.slot(), new TableReading(sampled, slot.slot()).read(publications.tables(slot)));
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
