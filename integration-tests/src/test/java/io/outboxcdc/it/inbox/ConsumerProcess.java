package io.outboxcdc.it.inbox;

import io.outboxcdc.it.fixture.LoggedProcess;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A {@link ConsumerMain} that runs. */
final class ConsumerProcess extends LoggedProcess {

    private ConsumerProcess(Path log, Map<String, String> environment) {
        super(java(192, "-cp", System.getProperty("java.class.path"), ConsumerMain.class.getName()), log, environment);
    }

    static ConsumerProcess start(InboxStack stack, String name, String topic, Path log, Map<String, String> more) {
        Map<String, String> environment = new TreeMap<>(Map.of(
                "NAME",
                name,
                "TOPIC",
                topic,
                "DATABASE",
                stack.jdbcUrl(),
                "KAFKA",
                stack.bootstrapServers(),
                "BATCH",
                "200",
                "FAILURES",
                "0",
                "STORE_FIRST",
                "false",
                "HALT_AFTER_COMMITS",
                "0"));
        environment.putAll(more);
        ConsumerProcess consumer = new ConsumerProcess(log, environment);
        consumer.start();
        return consumer;
    }
}
