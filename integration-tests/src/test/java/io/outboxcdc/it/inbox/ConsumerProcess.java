package io.outboxcdc.it.inbox;

import io.outboxcdc.it.fixture.LoggedProcess;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link ConsumerMain} that runs. */
final class ConsumerProcess extends LoggedProcess {

    private ConsumerProcess(Path log, Map<String, String> environment, String classPath) {
        super(java(192, "-cp", classPath, ConsumerMain.class.getName()), log, environment);
    }

    static ConsumerProcess start(InboxStack stack, String name, String topic, Path log, Map<String, String> more) {
        return start(stack, name, topic, log, more, List.of());
    }

    /** With other classes of the client, which precede the test's own. */
    static ConsumerProcess start(
            InboxStack stack, String name, String topic, Path log, Map<String, String> more, List<Path> client) {
        String classPath = Stream.concat(
                        client.stream().map(Path::toString), Stream.of(System.getProperty("java.class.path")))
                .collect(Collectors.joining(File.pathSeparator));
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
        ConsumerProcess consumer = new ConsumerProcess(log, environment, classPath);
        consumer.start();
        return consumer;
    }
}
