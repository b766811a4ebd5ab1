package io.outboxcdc.demo.run;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Breaks the demo's own pipeline three times while orders are written, and repairs it with the commands that an operator would use. */
record FaultTour(LocalStack stack, Ledger ledger, PrintWriter out) {
    static final String NEXT_STEP =
            "Next: start a pipeline of your own with outboxctl up, and follow docs/tutorial/first-event.md.";

    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String OVERSIZED = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
            VALUES (?, 'order', 'O0', 'OrderScanned', jsonb_build_object('scan', repeat('x', 2000000)))""";
    private static final String DROP_CHECKS = """
            SELECT format('ALTER TABLE outbox DROP CONSTRAINT %I', conname) FROM pg_constraint WHERE conrelid = 'outbox'::regclass AND contype = 'c'""";

    void run() throws SQLException, InterruptedException {
        say("Four writers commit orders throughout, and a consumer checks every event.");
        awaitDelivery();
        try (Connection connection = stack.postgres().connect()) {
            killWorker();
            writeOversizedEvent(connection);
            dropSlot(connection);
        }
    }

    private void killWorker() throws InterruptedException {
        say("\n1. Killing the Kafka Connect worker with SIGKILL.");
        stack.connectProcess().kill();
        Thread.sleep(OUTAGE.toMillis());
        say("   Writers are not affected. The slot retains " + Words.count(ledger.outstanding(), "event")
                + " so far. Restarting the worker.");
        stack.connectProcess().start();
        awaitDelivery();
        say("   The connector resumed at its offset and caught up.");
    }

    private void writeOversizedEvent(Connection connection) throws SQLException {
        say("\n2. Writing an event of 2 MB, twice what Kafka accepts.");
        UUID id = UUID.randomUUID();
        try {
            Sql.execute(connection, OVERSIZED, id);
        } catch (SQLException e) {
            say("   The outbox rejects it at once (SQLSTATE " + e.getSQLState()
                    + "). Dropping that check, which your own table may lack, and writing it again.");
            for (String statement : Sql.texts(connection, DROP_CHECKS)) {
                Sql.execute(connection, statement);
            }
            Sql.execute(connection, OVERSIZED, id);
        }
        ledger.committed(id, new Aggregate("order", "O0"), 1);
        awaitDelivery();
        say(
                "   It became a dead letter, and only its own aggregate waits. Redriving it with a reference in place of the scan.");
        outboxctl(3, "deadletters", "list");
        outboxctl(0, "deadletters", "redrive", id.toString(), "--set", "payload={\"scan\": \"scans/O0.pdf\"}", "--yes");
    }

    private void dropSlot(Connection connection) throws SQLException, InterruptedException {
        say("\n3. Dropping the replication slot, as a failover can.");
        stack.connect().stop(OutboxPipeline.CONNECTOR);
        while (Sql.isTrue(connection, "SELECT active FROM pg_replication_slots WHERE slot_name = 'outbox'")) {
            Thread.sleep(100);
        }
        Sql.execute(connection, "SELECT pg_drop_replication_slot('outbox')");
        Thread.sleep(OUTAGE.toMillis());
        say("   A new slot would skip " + Words.count(ledger.outstanding(), "event")
                + ". The recovery finds them in the outbox, and replays them in order.");
        outboxctl(0, "slot", "recover", "--yes");
        awaitDelivery();
        say("");
    }

    /** Waits until as many events have arrived as are committed now, and a few later ones. */
    private void awaitDelivery() {
        long target = ledger.verdict().committed() + 5;
        if (!Poll.until(() -> ledger.verdict().committed() - ledger.outstanding() >= target, LIMIT)) {
            throw new CommandFailure("delivery did not resume within " + Words.duration(LIMIT) + ". See "
                    + stack.connectProcess().log() + ".");
        }
    }

    private void outboxctl(int expected, String... arguments) {
        say("   $ outboxctl " + Stream.of(arguments).map(ShellCommand::quoted).collect(Collectors.joining(" ")));
        StringWriter text = new StringWriter();
        Map<String, String> environment = Map.of(
                "JDBC_URL",
                stack.postgres().jdbcUrl(),
                "KAFKA_BOOTSTRAP_SERVERS",
                stack.bootstrapServers(),
                "CONNECT_URL",
                stack.connectUrl().toString());
        int exitCode = Outboxctl.run(environment, new PrintWriter(text), new PrintWriter(text), arguments);
        say(text.toString().indent(5).stripTrailing());
        if (exitCode != expected) {
            throw new CommandFailure("that command exited with " + exitCode + ".");
        }
    }

    private void say(String line) {
        out.println(line);
    }
}
