package io.outboxcdc.demo.consume;

import com.zaxxer.hikari.HikariDataSource;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxConsumerBuilder;
import io.outboxcdc.client.inbox.InboxCounts;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.SqlScriptException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Consumes the demo's events through an inbox. */
@Command(
        name = "consume",
        description = {
            "Consumes the demo's events through an inbox until Ctrl-C, and prints the number of orders per customer.",
            "After a restart or a kill it resumes without counting an event twice. Creates the inbox (sql/70_inbox.sql)"
                    + " and the schema outbox_demo_consumer if they are missing."
        })
public final class ConsumeCommand implements Callable<Integer> {

    /** The name that events are claimed under, and the consumer group. */
    private static final String CONSUMER = "outbox-demo";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** One connection each for the consumer, its worker and the summary. */
    private static final int CONNECTIONS = 3;

    /** The partitions of a consumer that was killed are free after this time; Kafka's default is 45 s. */
    private static final int SESSION_MILLIS = 10_000;

    private static final int CONNECTION_MILLIS = 10_000;

    private final Interruption interruption;

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Spec
    private CommandSpec command = CommandSpec.create();

    ConsumeCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        Properties client = kafka.client();
        DatabaseAddress address = database.address();
        prepare(address);
        try (HikariDataSource pool = pool(address)) {
            KafkaClients.check(client);
            interruption.endsInOrder();
            consume(pool, client);
        } catch (KafkaException e) {
            throw new CommandFailure(KafkaClients.failure(client, e), e);
        }
        return 0;
    }

    private static void prepare(DatabaseAddress address) {
        try (Connection connection = address.connect()) {
            CustomerCounts.prepare(connection, () -> Invocation.home().resolve("sql"));
        } catch (SQLException | SqlScriptException e) {
            throw new CommandFailure("the consumer cannot use the database " + address + ": " + e.getMessage(), e);
        }
    }

    private static HikariDataSource pool(DatabaseAddress address) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(address.jdbcUrl());
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setConnectionTimeout(CONNECTION_MILLIS);
        return pool;
    }

    private void consume(HikariDataSource pool, Properties client) throws InterruptedException {
        InboxConsumerBuilder builder =
                InboxConsumer.builder(CONSUMER, pool, new CustomerCounts()).topics(CustomerCounts.TOPIC);
        builder.kafka(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, SESSION_MILLIS);
        client.forEach((name, value) -> builder.kafka(name.toString(), value));
        InboxConsumer consumer = builder.build();
        CompletableFuture<Void> running =
                CompletableFuture.runAsync(consumer, work -> new Thread(work, CONSUMER).start());
        InboxCounts told = consumer.counts();
        try (consumer) {
            while (!running.isDone() && !interruption.await(POLL_INTERVAL)) {
                told = tell(pool, consumer.counts(), told);
            }
        }
        tell(pool, consumer.counts(), told);
        try {
            running.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof KafkaException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    /** Prints what has changed since the last time, and returns what was printed last. */
    private InboxCounts tell(HikariDataSource pool, InboxCounts now, InboxCounts told) {
        if (now.handled() == told.handled() && now.repeats() == told.repeats()) {
            return told;
        }
        PrintWriter out = command.commandLine().getOut();
        try (Connection connection = pool.getConnection()) {
            out.printf(
                    Locale.ROOT,
                    "%tT  %d events handled, %d duplicates skipped; orders so far: %s%n",
                    LocalTime.now(ZoneId.systemDefault()),
                    now.handled(),
                    now.repeats(),
                    CustomerCounts.orders(connection));
            return now;
        } catch (SQLException e) {
            // The consumer reports the outage and retries.
            return told;
        }
    }
}
