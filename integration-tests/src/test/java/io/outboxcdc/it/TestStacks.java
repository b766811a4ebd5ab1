package io.outboxcdc.it;

import io.outboxcdc.stack.ConnectorStart;
import io.outboxcdc.stack.DeliverySign;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;

import java.time.Duration;
import java.util.Map;

/** What tests on a local stack share. */
public final class TestStacks {

    /** How long a test waits for something that takes seconds on an idle machine. */
    public static final Duration SOON = Duration.ofMinutes(3);

    private TestStacks() {}

    /** The caller closes it. */
    public static Admin admin(String bootstrapServers) {
        return Admin.create(Map.of("bootstrap.servers", bootstrapServers));
    }

    /** A pipeline on a stack of its own, with the shipped connector running. */
    public static OutboxPipeline start(StackOptions options) {
        return OutboxPipeline.start(options, GivenDatabaseConsent.NONE, StartupProgress.SILENT);
    }

    public static OutboxPipeline startWithoutConnector(StackOptions options) {
        return OutboxPipeline.startWithoutConnector(options, GivenDatabaseConsent.NONE, StartupProgress.SILENT);
    }

    /** The variables that {@code outboxctl up} prints. */
    public static Map<String, String> environment(LocalStack stack) {
        return environment(stack, stack.postgres().jdbcUrl());
    }

    /** With another database or login. */
    public static Map<String, String> environment(LocalStack stack, String jdbcUrl) {
        return Map.of(
                "JDBC_URL",
                jdbcUrl,
                "KAFKA_BOOTSTRAP_SERVERS",
                stack.bootstrapServers(),
                "CONNECT_URL",
                stack.connectUrl().toString());
    }

    /** The address without user and password. */
    public static String jdbcUrl(PostgresAddress database) {
        return "jdbc:postgresql://" + database.host() + ":" + database.port() + "/" + database.database();
    }

    /** Waits, after a request to Connect, until a new task of the shipped connector reads the slot. */
    public static ConnectorStart connectorStart(LocalStack stack) {
        return new ConnectorStart(
                stack.connect(), OutboxPipeline.CONNECTOR, DeliverySign.inSlot(stack.postgres(), "outbox"));
    }
}
