package io.outboxcdc.router.internal.connector.task;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.RewoundOffset;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.hold.BatchRouting;
import io.outboxcdc.router.internal.connector.hold.ColumnCatalog;
import io.outboxcdc.router.internal.connector.hold.DatabaseRetry;
import io.outboxcdc.router.internal.connector.hold.KeptRowWriter;
import io.outboxcdc.router.internal.connector.hold.RoutingReport;
import io.outboxcdc.router.internal.connector.hold.TaskHolds;
import io.outboxcdc.router.internal.connector.output.RejectionHistory;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.Routed;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.smt.decode.CurrentColumns;
import io.outboxcdc.router.internal.smt.decode.TableName;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.OutboxName;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The SMT's link to an {@code OutboxConnectorTask}: its holds, kept rows and delivery guard, across Debezium's reconnects. For use by
 * the task's thread, except for {@link #committed}.
 */
public final class OutboxTaskLink implements TaskLink, RejectionHistory {

    /** Exists from the first stream on. A task that only takes a snapshot has none. */
    private record Database(KeptRowWriter rows, BatchRouting routing, ColumnCatalog catalog) {}

    private final DisabledSafeguards disabled;
    private final TaskHolds holds = new TaskHolds();
    private Optional<DeliveryGuard> guard = Optional.empty();
    private Map<String, String> routerDefaults = Map.of();
    private boolean maySkip = true;
    private Masking masking = Masking.NONE;
    private @Nullable Database database;

    public OutboxTaskLink(DisabledSafeguards disabled) {
        this.disabled = disabled;
    }

    /** To be called before the first record, also by a task that only takes a snapshot. */
    void configure(ConnectorSettings settings, Optional<DeliveryGuard> installed) {
        routerDefaults =
                OutboxName.in(settings.all()).map(OutboxName::routerDefaults).orElse(Map.of());
        masking = settings.laterTransforms().masking();
        guard = installed;
    }

    /**
     * Prepares the kept rows and {@linkplain TaskHolds#start the holds} for a stream that is about to start. If it returns an
     * offset, the stored one is stale, and the start must be repeated with that one.
     */
    public Optional<Map<String, ?>> start(StreamSettings stream, ContinuityGuard.Start start, boolean exactlyOnce) {
        HoldOptions options = new HoldOptions(
                stream.options(), guard.isPresent() && guard.get().dropIf(holds::withholds));
        if (database == null) {
            DatabaseRetry retry = new DatabaseRetry(guard.flatMap(DeliveryGuard::outageWait));
            KeptRowWriter rows = new KeptRowWriter(stream, topics(), retry, disabled);
            BatchRouting routing = new BatchRouting(holds, rows, options.routerInput(), exactlyOnce);
            database = new Database(rows, routing, new ColumnCatalog(stream, retry));
            maySkip = stream.options().toleratesErrors();
        }
        try {
            database.rows.start();
            RoutingReport.send(stream);
            return holds.start(stream, options, this, start, exactlyOnce)
                    ? Optional.empty()
                    : Optional.of(RewoundOffset.of(stream, start.stored()));
        } catch (SQLException e) {
            throw TaskHolds.failure(e);
        }
    }

    public List<SourceRecord> poll(TaskHolds.Source source) throws InterruptedException {
        TaskThread.bind(this);
        if (database == null) {
            return source.read();
        }
        database.rows.beforePoll();
        try {
            List<SourceRecord> records = holds.poll(source);
            database.routing.offer(records);
            return records;
        } catch (SQLException e) {
            throw TaskHolds.failure(e);
        }
    }

    /** Tells the holds that Kafka has committed this offset, so that the changes it covers can become final. */
    public void committed(Map<String, ?> offset) {
        holds.committed(offset);
    }

    /** As {@link #committed}, on the task's thread, for a Kafka transaction. */
    public void transactionCommitted(Map<String, ?> offset) {
        committed(offset);
        if (database != null) {
            database.rows.kafkaCommitted();
        }
    }

    public void stop() {
        TaskThread.unbind();
        holds.stop();
        if (database != null) {
            database.rows.close();
        }
    }

    @Override
    public Map<String, String> routerDefaults() {
        return routerDefaults;
    }

    @Override
    public TopicCatalog topics() {
        return guard.map(DeliveryGuard::topics).orElse(TopicCatalog.UNKNOWN);
    }

    @Override
    public Optional<String> lackedForHolds() {
        return holds.lacked();
    }

    @Override
    public Verdict decideWithHolds(ConnectRecord<?> change, Router router) {
        return holds.isActive() ? holds.decide(change, router) : TaskLink.super.decideWithHolds(change, router);
    }

    @Override
    @SuppressWarnings("unchecked") // a source task has only SourceRecords
    public <R extends ConnectRecord<R>> @Nullable R publish(R event, boolean expanded) throws RejectedException {
        return guard.isPresent() ? (R) guard.get().finishEvent((SourceRecord) event, expanded) : event;
    }

    @Override
    public Routed route(ConnectRecord<?> change, Function<ConnectRecord<?>, Routed> router) {
        return database != null
                ? database.routing.route((SourceRecord) change, router)
                : TaskLink.super.route(change, router);
    }

    @Override
    @SuppressWarnings("unchecked") // a source task has only SourceRecords
    public <R extends ConnectRecord<R>> R publishDeadLetter(R letter) {
        return guard.isPresent() ? (R) guard.get().finishLetter((SourceRecord) letter) : letter;
    }

    @Override
    public boolean keepsLetters(String topic) {
        return guard.map(installed -> installed.keepsLetters(topic)).orElse(true);
    }

    @Override
    public Masking masking(ConnectRecord<?> record) {
        return masking;
    }

    @Override
    public boolean maySkip(ConnectRecord<?> record) {
        return maySkip;
    }

    @Override
    public Optional<CurrentColumns> columns(ConnectRecord<?> record, TableName table) {
        return database == null ? Optional.empty() : database.catalog.read(table);
    }

    @Override
    public Optional<List<String>> signalTables(String topicPrefix) {
        return new StockTaskLink().signalTables(topicPrefix);
    }

    @Override
    public boolean isReleasing() {
        return holds.isReleasing();
    }

    @Override
    public int countRedriven(List<Object> eventIds) {
        return database == null ? 0 : database.rows.countRedriven(eventIds);
    }
}
