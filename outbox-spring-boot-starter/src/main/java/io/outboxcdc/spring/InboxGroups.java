package io.outboxcdc.spring;

import io.micrometer.observation.ObservationRegistry;
import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.sql.TableName;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

import java.io.Closeable;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** One inbox consumer per Kafka consumer group, with its retries and retention. These run only while a listener of the group does. */
final class InboxGroups implements DisposableBean {

    /** Keeps Micrometer's meter classes, which are optional, out of this class. */
    interface Observer {
        void observe(Group group);
    }

    record Group(String name, InboxDispatcher dispatcher, InboxReceiver receiver, StoredMessages stored) {}

    private static final Duration RETRY_POLL = Duration.ofMillis(500);
    private static final long LATEST_FIRST_RUN_MILLIS = 60_000;
    private static final long LATEST_FIRST_COUNT_MILLIS = 1_000;
    private static final long SHUTDOWN_SECONDS = 30;

    private final InboxAccess access;
    private final DataSource dataSource;
    private final DataSource transactions;
    private final WorkerConnections connections;
    private final OutboxProperties.Inbox properties;
    private final ObservationRegistry observations;
    private final Supplier<MessageTrace> unsampled;
    private final List<Observer> observers;
    private final Map<String, Group> groups = new ConcurrentSkipListMap<>();
    private final List<Closeable> workers = new ArrayList<>();
    private final ScheduledThreadPoolExecutor scheduler;

    InboxGroups(
            InboxDatabase database,
            OutboxProperties.Inbox properties,
            ObservationRegistry observations,
            Supplier<MessageTrace> unsampled,
            List<Observer> observers) {
        this.access = new InboxAccess(database, properties.table());
        this.dataSource = database.dataSource();
        this.transactions = new ManagedTransactions(dataSource, database.manager());
        this.connections = new WorkerConnections(dataSource, properties.workers());
        this.properties = properties;
        this.observations = observations;
        this.unsampled = unsampled;
        this.observers = observers;
        CustomizableThreadFactory threads = new CustomizableThreadFactory("inbox-");
        threads.setDaemon(true);
        this.scheduler = new ScheduledThreadPoolExecutor(0, threads);
    }

    synchronized Group named(String name) {
        return groups.computeIfAbsent(name, this::create);
    }

    InboxAccess access() {
        return access;
    }

    List<Group> all() {
        return List.copyOf(groups.values());
    }

    private Group create(String name) {
        TableName table = TableName.parse(properties.table());
        Inbox inbox = Inbox.of(name, table);
        InboxDispatcher dispatcher = new InboxDispatcher(inbox, observations, unsampled, connections);
        InboxReceiver receiver =
                InboxReceiver.of(transactions, inbox, properties.retry().policy(), dispatcher);
        String subject = "Inbox consumer '" + name + "' cannot ";
        if (properties.workers() > 0) {
            workers.add(receiver.startWorkers(properties.workers(), dispatcher::isActive));
            connections.report(workers.size());
        } else {
            schedule(RETRY_POLL, LATEST_FIRST_RUN_MILLIS, subject + "retry stored messages.", () -> {
                boolean more = true;
                while (more && dispatcher.isActive()) {
                    more = receiver.retryDue();
                }
            });
        }
        OutboxProperties.Retention retention = properties.retention();
        if (retention.enabled()) {
            InboxRetention claims = InboxRetention.of(transactions, name, retention.window(), table);
            schedule(retention.interval(), LATEST_FIRST_RUN_MILLIS, subject + "delete old claims.", () -> {
                if (dispatcher.isActive()) {
                    forget(claims, dispatcher);
                }
            });
        }
        Group group = new Group(name, dispatcher, receiver, new StoredMessages(dataSource, name, table));
        schedule(
                properties.metricsInterval(),
                LATEST_FIRST_COUNT_MILLIS,
                subject + "count stored messages.",
                () -> count(group));
        observers.forEach(observer -> observer.observe(group));
        return group;
    }

    @SuppressWarnings("try") // The trace is only closed.
    private static void forget(InboxRetention claims, InboxDispatcher dispatcher) throws SQLException {
        try (MessageTrace _ = MessageTrace.unsampled(dispatcher)) {
            claims.forget();
        }
    }

    /** Also counts while the listeners are stopped, because other instances store messages too. A failure is then not worth a warning. */
    @SuppressWarnings("try") // The trace is only closed.
    private static void count(Group group) {
        try (MessageTrace _ = MessageTrace.unsampled(group.dispatcher())) {
            group.stored().refresh();
        } catch (RuntimeException e) {
            if (group.dispatcher().isActive()) {
                throw e;
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // InboxTask reports its own failures.
    private void schedule(Duration interval, long latestFirstMillis, String failureText, InboxTask.Work work) {
        // A thread per task, so that a slow listener delays nothing else.
        scheduler.setCorePoolSize(scheduler.getCorePoolSize() + 1);
        long millis = interval.toMillis();
        scheduler.scheduleWithFixedDelay(
                new InboxTask(failureText, work), Math.min(millis, latestFirstMillis), millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized void destroy() throws InterruptedException, IOException {
        scheduler.shutdown();
        for (Closeable each : workers) {
            each.close();
        }
        if (!scheduler.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
            scheduler.shutdownNow();
        }
        groups.values().forEach(group -> group.dispatcher().close());
    }
}
