package io.outboxcdc.stack;

import io.outboxcdc.pipeline.connect.ConnectClient;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * A distributed Connect worker with the shipped settings, adjusted for a stack on one machine.
 *
 * @param number counted from 1
 */
record ConnectWorker(int number, StackContext stack) {

    static final String NAME = "Kafka Connect";
    static final String ARCHIVE = "connect";

    static Path folder(Path workFolder) {
        return workFolder.resolve("connect");
    }

    /** Prepares the worker's process, which gets {@code database} in the {@code OUTBOX_DB_*} variables. */
    StackWorker prepare(PostgresAddress database, String bootstrapServers) {
        Path work = stack.workFolder().path();
        Path folder = number == 1 ? folder(work) : work.resolve("connect-" + number);
        URI url = URI.create("http://" + Ports.local(stack.ports().connect().get(number - 1)));
        Path properties = folder.resolve("worker.properties");
        PropertiesFile.write(properties, settings(folder, url, bootstrapServers));
        JvmProfile jvms = stack.options().jvms();
        Supplier<List<String>> command = () -> stack.java()
                .running(
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        ARCHIVE,
                        folder,
                        jvms.workerHeap(),
                        jvms.flags(),
                        properties.toString());
        Map<String, String> environment = Map.of(
                "OUTBOX_DB_HOST", database.host(),
                "OUTBOX_DB_PORT", Integer.toString(database.port()),
                "OUTBOX_DB_NAME", database.database(),
                "OUTBOX_DB_USER", database.user(),
                "OUTBOX_DB_PASSWORD", database.password());
        String name = number == 1 ? NAME : NAME + " " + number;
        ConnectClient rest = new ConnectClient(url);
        return new StackWorker(url, rest, stack.jvm(name, folder, command, environment, rest::isReady));
    }

    private Properties settings(Path folder, URI url, String bootstrapServers) {
        Properties settings = PropertiesFile.read(stack.runtime().workerProperties());
        settings.putAll(Map.of(
                "bootstrap.servers",
                bootstrapServers,
                "listeners",
                url.toString(),
                "rest.advertised.host.name",
                "127.0.0.1",
                "plugin.path",
                stack.runtime().plugins().toString(),
                "config.providers.file.param.allowed.paths",
                folder.toString()));
        // The stack's Connect enforces allowed.paths itself, and must also start with a plugin of another release.
        settings.put("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
        settings.putAll(Map.of("offset.storage.partitions", "1", "status.storage.partitions", "1"));
        // The stack's own brokers are of a release that is safe for transactions.
        settings.put("exactly.once.source.support", "enabled");
        // The worker starts before the broker listens. The default backoff would delay it by a second or more.
        settings.put("reconnect.backoff.max.ms", "100");
        // A killed worker can rejoin only after its old membership expires. That takes the session timeout or, if it
        // died during or soon after a join, the rebalance timeout, which defaults to a minute.
        settings.putAll(Map.of(
                "session.timeout.ms", "5000",
                "heartbeat.interval.ms", "1000",
                "rebalance.timeout.ms", "5000",
                "scheduled.rebalance.max.delay.ms", "0"));
        settings.putAll(stack.options().settings().worker());
        return settings;
    }
}
