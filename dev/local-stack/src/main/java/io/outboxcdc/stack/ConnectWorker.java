package io.outboxcdc.stack;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A distributed Connect worker with the shipped settings, adjusted for a stack on one machine. */
final class ConnectWorker {

    static final String NAME = "Kafka Connect";
    static final String ARCHIVE = "connect";

    private final int number;
    private final Path folder;
    private final RuntimeFolder runtime;
    private final Ports ports;
    private final JavaCommand java;
    private final StackOptions options;
    private final ConnectRest rest;

    /** Workers are numbered from 1. */
    ConnectWorker(
            int number, Path workFolder, RuntimeFolder runtime, Ports ports, JavaCommand java, StackOptions options) {
        this.number = number;
        this.folder = number == 1 ? folder(workFolder) : workFolder.resolve("connect-" + number);
        this.runtime = runtime;
        this.ports = ports;
        this.java = java;
        this.options = options;
        this.rest = new ConnectRest(url());
    }

    static Path folder(Path workFolder) {
        return workFolder.resolve("connect");
    }

    URI url() {
        return URI.create("http://" + Ports.local(ports.connect().get(number - 1)));
    }

    /** Prepares the worker's process, which gets {@code database} in the {@code OUTBOX_DB_*} variables. */
    ChildProcess process(WorkFolder workFolder, Guardian guardian, PostgresAddress database, String bootstrapServers) {
        Path properties = folder.resolve("worker.properties");
        PropertiesFile.write(properties, settings(bootstrapServers));
        List<String> command = new ArrayList<>(java.running(
                "org.apache.kafka.connect.cli.ConnectDistributed",
                ARCHIVE,
                folder,
                options.jvms().workerHeap(),
                options.jvms().flags()));
        command.add(properties.toString());
        Map<String, String> environment = Map.of(
                "OUTBOX_DB_HOST", database.host(),
                "OUTBOX_DB_PORT", Integer.toString(database.port()),
                "OUTBOX_DB_NAME", database.database(),
                "OUTBOX_DB_USER", database.user(),
                "OUTBOX_DB_PASSWORD", database.password());
        String name = number == 1 ? NAME : NAME + " " + number;
        Path log = workFolder.log(folder.getFileName().toString());
        Part part = new Part(name, () -> command, environment, folder, log, rest::isReady, "TERM", "KILL");
        return new ChildProcess(part, guardian);
    }

    StackWorker running(StackProcess process) {
        return new StackWorker(url(), rest, process);
    }

    private Properties settings(String bootstrapServers) {
        Properties settings = PropertiesFile.read(runtime.workerProperties());
        settings.putAll(Map.of(
                "bootstrap.servers",
                bootstrapServers,
                "listeners",
                url().toString(),
                "rest.advertised.host.name",
                "127.0.0.1",
                "plugin.path",
                runtime.plugins().toString(),
                "config.providers.file.param.allowed.paths",
                folder.toString()));
        settings.putAll(Map.of("offset.storage.partitions", "1", "status.storage.partitions", "1"));
        // The worker starts before the broker listens. The default backoff would delay it by a second or more.
        settings.put("reconnect.backoff.max.ms", "100");
        // A killed worker can rejoin only after its old membership expires. That takes the session timeout or, if it
        // died during or soon after a join, the rebalance timeout, which defaults to a minute.
        settings.putAll(Map.of(
                "session.timeout.ms", "5000",
                "heartbeat.interval.ms", "1000",
                "rebalance.timeout.ms", "5000",
                "scheduled.rebalance.max.delay.ms", "0"));
        settings.putAll(options.settings().worker());
        return settings;
    }
}
