package io.outboxcdc.it;

import io.outboxcdc.stack.LocalStack;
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

    /** The variables that {@code outboxctl up} prints. */
    public static Map<String, String> environment(LocalStack stack) {
        return Map.of(
                "JDBC_URL",
                stack.postgres().jdbcUrl(),
                "KAFKA_BOOTSTRAP_SERVERS",
                stack.bootstrapServers(),
                "CONNECT_URL",
                stack.connectUrl().toString());
    }
}
