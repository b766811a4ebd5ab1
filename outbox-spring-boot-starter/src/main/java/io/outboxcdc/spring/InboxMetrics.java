package io.outboxcdc.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.outboxcdc.client.inbox.InboxCounts;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.sql.TableName;
import org.springframework.jdbc.core.JdbcTemplate;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import javax.sql.DataSource;

/** The meters of one consumer group. Gauges are refreshed in the background, so a scrape never waits for the database. */
final class InboxMetrics implements InboxTask.Work {

    private static final Map<String, ToLongFunction<InboxCounts>> COUNTERS = Map.of(
            "handled",
            InboxCounts::handled,
            "duplicates",
            InboxCounts::repeats,
            "failures",
            InboxCounts::failures,
            "database.errors",
            InboxCounts::databaseTroubles);

    private final Map<String, AtomicLong> stored = Map.of("waiting", new AtomicLong(), "parked", new AtomicLong());
    private final JdbcTemplate jdbc;
    private final String group;
    private final String query;

    InboxMetrics(
            MeterRegistry registry,
            String group,
            InboxReceiver receiver,
            InboxDispatcher dispatcher,
            DataSource dataSource,
            TableName table) {
        this.group = group;
        this.jdbc = new JdbcTemplate(dataSource);
        this.query = "SELECT count(*) FROM " + table.related("message").sql() + " WHERE consumer = ? AND state = ?";
        COUNTERS.forEach((name, count) -> FunctionCounter.builder(
                        "outbox.inbox." + name, receiver, each -> (double) count.applyAsLong(each.counts()))
                .tag("consumer", group)
                .register(registry));
        Map.of("skipped", dispatcher.skipped, "filtered", dispatcher.filtered)
                .forEach((name, count) -> FunctionCounter.builder("outbox.inbox." + name, count, LongAdder::doubleValue)
                        .tag("consumer", group)
                        .register(registry));
        stored.forEach((state, count) -> Gauge.builder("outbox.inbox." + state, count::get)
                .tag("consumer", group)
                .register(registry));
    }

    @Override
    public void run() {
        stored.forEach((state, count) ->
                count.set(Objects.requireNonNull(jdbc.queryForObject(query, Long.class, group, state))));
    }
}
