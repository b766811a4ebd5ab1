package io.outboxcdc.spring;

import io.micrometer.observation.ObservationRegistry;
import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.sql.TableName;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** One inbox consumer per Kafka consumer group, with its retries and retention. These run only while a listener of the group does. */
final class InboxGroups implements DisposableBean {

    /** Keeps Micrometer's meter classes, which are optional, out of this class. */
    interface Observer {
        /** Returns the work that refreshes the group's gauges, if there are any. */
        Optional<InboxTask.Work> observe(String group, InboxReceiver receiver, InboxDispatcher dispatcher);
    }

    private record Group(InboxDispatcher dispatcher, InboxReceiver receiver) {}

    private static final Duration RETRY_POLL = Duration.ofMillis(500);
    private static final long LATEST_FIRST_RUN_MILLIS = 60_000;
    private static final long SHUTDOWN_SECONDS = 30;

    private final DataSource transactions;
    private final OutboxProperties.Inbox properties;
    private final ObservationRegistry observations;
    private final List<Observer> observers;
    private final Map<String, Group> groups = new HashMap<>();
    private final ScheduledThreadPoolExecutor scheduler;

    InboxGroups(
            DataSource transactions,
            OutboxProperties.Inbox properties,
            ObservationRegistry observations,
            List<Observer> observers) {
        this.transactions = transactions;
        this.properties = properties;
        this.observations = observations;
        this.observers = observers;
        CustomizableThreadFactory threads = new CustomizableThreadFactory("inbox-");
        threads.setDaemon(true);
        this.scheduler = new ScheduledThreadPoolExecutor(0, threads);
    }

    synchronized InboxReceiver receiver(String name) {
        return groups.computeIfAbsent(name, this::create).receiver();
    }

    synchronized void register(String name, InboxEndpoint endpoint) {
        groups.computeIfAbsent(name, this::create).dispatcher().add(endpoint);
    }

    private Group create(String name) {
        TableName table = TableName.parse(properties.table());
        InboxDispatcher dispatcher = new InboxDispatcher(name, observations);
        InboxReceiver receiver = InboxReceiver.of(
                transactions, Inbox.of(name, table), properties.retry().policy(), dispatcher);
        String subject = "Inbox consumer '" + name + "' cannot ";
        schedule(dispatcher, RETRY_POLL, subject + "retry stored messages.", () -> {
            boolean more = true;
            while (more && dispatcher.isActive()) {
                more = receiver.retryDue();
            }
        });
        OutboxProperties.Retention retention = properties.retention();
        if (retention.enabled()) {
            schedule(
                    dispatcher,
                    retention.interval(),
                    subject
                            + "delete old claims. That needs the inbox's owner role; outbox.inbox.retention.enabled=false turns it off.",
                    InboxRetention.of(transactions, name, retention.window(), table)::forget);
        }
        for (Observer observer : observers) {
            observer.observe(name, receiver, dispatcher)
                    .ifPresent(work -> schedule(
                            dispatcher, properties.metricsInterval(), subject + "count stored messages.", work));
        }
        return new Group(dispatcher, receiver);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // InboxTask reports its own failures.
    private void schedule(InboxDispatcher dispatcher, Duration interval, String failureText, InboxTask.Work work) {
        // A thread per task, so that a slow listener delays nothing else.
        scheduler.setCorePoolSize(scheduler.getCorePoolSize() + 1);
        InboxTask task = new InboxTask(failureText, () -> {
            if (dispatcher.isActive()) {
                work.run();
            }
        });
        scheduler.scheduleWithFixedDelay(
                task,
                Math.min(interval.toMillis(), LATEST_FIRST_RUN_MILLIS),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized void destroy() throws InterruptedException {
        scheduler.shutdown();
        if (!scheduler.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
            scheduler.shutdownNow();
        }
        groups.values().forEach(group -> group.dispatcher().close());
    }
}
