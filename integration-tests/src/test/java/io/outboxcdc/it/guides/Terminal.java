package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A reader's shell and Connect worker. Commands get the stack's addresses and paths, and keep what earlier ones exported. */
final class Terminal {

    private final Path folder;
    private final LocalStack stack;
    private final Path exports;
    private final Path workerConfig;
    private final URI connect;
    private final Map<String, String> replacements = new LinkedHashMap<>();

    /** The worker has no plugin yet, and only the settings without a usable default. */
    Terminal(Path folder, LocalStack stack) throws IOException {
        this.folder = folder;
        this.stack = stack;
        connect = URI.create("http://127.0.0.1:" + ReservedPorts.next());
        Path plugins = Files.createDirectory(folder.resolve("worker-plugins"));
        exports = Files.createFile(folder.resolve("exports"));
        workerConfig = Files.writeString(
                folder.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=%s
                plugin.path=%s
                group.id=stock-connect
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                config.storage.topic=stock-connect-configs
                offset.storage.topic=stock-connect-offsets
                status.storage.topic=stock-connect-status
                config.storage.replication.factor=1
                offset.storage.replication.factor=1
                status.storage.replication.factor=1""".formatted(stack.bootstrapServers(), connect, plugins));
        int port = stack.postgres().port();
        replace("/opt/kafka/plugins", plugins.toString());
        replace("/opt/kafka/secrets", folder.resolve("secrets").toString());
        replace("/opt/kafka/config/connect-distributed.properties", workerConfig.toString());
        replace("http://localhost:8083", connect.toString());
        replace("localhost:9092", stack.bootstrapServers());
        replace("localhost:5432/", stack.postgres().host() + ":" + port + "/");
    }

    /** Another shell on the same machine, with its own variables. */
    Terminal(Terminal first) throws IOException {
        folder = first.folder;
        stack = first.stack;
        exports = Files.createTempFile(folder, "exports", "");
        workerConfig = first.workerConfig;
        replacements.putAll(first.replacements);
        connect = first.connect;
    }

    void replace(String shown, String typed) {
        replacements.put(shown, typed);
    }

    String asTyped(String shown) {
        String typed = shown;
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            typed = typed.replace(replacement.getKey(), replacement.getValue());
        }
        return typed;
    }

    URI connect() {
        return connect;
    }

    /** Returns the output of commands that must succeed. */
    String type(String commands) throws IOException, InterruptedException {
        return start(commands + "\nexport -p > " + exports).awaitExit(0);
    }

    /** Starts commands whose exports are not kept. */
    LoggedProcess start(String commands) throws IOException {
        return LoggedProcess.start(folder, Map.of(), "bash", "-euc", ". " + exports + "\n" + asTyped(commands));
    }

    /** Starts one command as the process itself, so that it gets the signals. */
    LoggedProcess service(String command) throws IOException {
        return start("exec env " + command.strip().replaceFirst(" &$", ""));
    }

    void typeKafkaTools(String commands) throws IOException, InterruptedException {
        KafkaScripts.run(
                folder,
                List.of("cd \"$FOLDER\"; " + asTyped(commands)),
                Map.of("FOLDER", folder.toString(), "KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers()));
    }

    void configureWorker(String properties) throws IOException {
        Files.writeString(workerConfig, "\n" + asTyped(properties), StandardOpenOption.APPEND);
    }

    LoggedProcess startWorker() throws IOException {
        LoggedProcess worker =
                service(LoggedProcess.JAVA + " -Xmx512m -XX:TieredStopAtLevel=1 -Dlog4j2.level=INFO -cp '"
                        + TestHome.path().resolve("demo/local-stack/target/runtime/connect")
                        + "/*' org.apache.kafka.connect.cli.ConnectDistributed " + workerConfig);
        try {
            worker.awaitOutput("Finished starting connectors and tasks");
            worker.awaitOutput("Kafka Connect started");
        } catch (AssertionError e) {
            worker.close();
            throw e;
        }
        return worker;
    }
}
