package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.spring.OutboxProperties;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.SqlParameterValue;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Types;
import java.util.List;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/** The time of a transaction that publishes through the starter, and so the client, beside one that inserts the same rows. */
@Tag("benchmark")
class PublishCallsBenchmarkIT {

    private static final String INSERT = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, headers)
            VALUES (?, 'order', ?, 'Placed', ?::jsonb, ?::jsonb)""";
    private static final String LOCK =
            "SELECT pg_advisory_xact_lock(hashtextextended('order/' || id, 0)) FROM unnest(?::text[]) AS id";

    /** @param events the size of the batch with a given number */
    private record Input(String name, int calls, IntUnaryOperator events, String payload, int headers) {}

    private static final String SMALL = json("A line of an order", 240);
    private static final List<Input> INPUTS = List.of(
            new Input("1 event", 6_000, _ -> 1, SMALL, 0),
            new Input("1 event, 100 headers", 600, _ -> 1, SMALL, 100),
            new Input("1 event of 500 kB", 45, _ -> 1, json("A line of an order", 500_000), 0),
            new Input("1 event of 500 kB, escaped", 45, _ -> 1, json("\\u8ba2\\u5355\\u884c\\n", 500_000), 0),
            new Input("10 events", 600, _ -> 10, SMALL, 0),
            new Input("1 to 200 events", 90, number -> 1 + number * 77 % 200, SMALL, 0),
            new Input("5,000 events", 6, _ -> 5_000, SMALL, 0));

    @Test
    void printsTheTimesBesidePlainJdbc() throws Exception {
        try (ConfigurableApplicationContext context = Application.on(
                        Postgres.newDatabase(), Application.WITHOUT_JPA, "outbox.sql.init=without-slot")
                .run()) {
            for (Input input : INPUTS) {
                compare(context, input, OutboxProperties.Lock.NEVER);
                compare(context, input, OutboxProperties.Lock.ALWAYS);
            }
        }
    }

    private static void compare(ConfigurableApplicationContext context, Input input, OutboxProperties.Lock lock)
            throws Exception {
        TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        var publisher = new OutboxPublisher(Outbox.create(), context.getBean(DataSource.class), lock);
        boolean locking = lock == OutboxProperties.Lock.ALWAYS;
        Timings.compare(
                input.name() + (locking ? ", locked" : ""),
                input.calls(),
                number -> transaction.executeWithoutResult(_ -> publisher.publishAll(aggregates(input, number).stream()
                        .map(id -> event(input, id))
                        .toList())),
                number -> transaction.executeWithoutResult(_ -> {
                    List<String> ids = aggregates(input, number);
                    if (locking) {
                        Object sorted = ids.stream().distinct().sorted().toArray(String[]::new);
                        jdbc.query(LOCK, _ -> {}, sorted);
                    }
                    // A null without a type would make Spring ask the server for it.
                    var headers = new SqlParameterValue(Types.VARCHAR, input.headers() == 0 ? null : headers(input));
                    jdbc.batchUpdate(
                            INSERT,
                            ids.stream()
                                    .map(id -> new Object[] {UUID.randomUUID(), id, input.payload(), headers})
                                    .toList());
                }));
    }

    private static List<String> aggregates(Input input, int number) {
        return IntStream.range(0, input.events().applyAsInt(number))
                .mapToObj(n -> Integer.toString(n % 100))
                .toList();
    }

    private static OutboxEvent event(Input input, String id) {
        OutboxEvent event = OutboxEvent.of("order", id).withEventType("Placed").withPayloadText(input.payload());
        for (int n = 0; n < input.headers(); n++) {
            event = event.withHeader("header-" + n, "value-" + n);
        }
        return event;
    }

    private static String headers(Input input) {
        return IntStream.range(0, input.headers())
                .mapToObj(n -> "\"header-" + n + "\":\"value-" + n + "\"")
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String json(String text, int bytes) {
        return IntStream.range(0, bytes / (text.length() + 22))
                .mapToObj(n -> "{\"n\":" + n + ",\"text\":\"" + text + "\"}")
                .collect(Collectors.joining(",", "[", "]"));
    }
}
