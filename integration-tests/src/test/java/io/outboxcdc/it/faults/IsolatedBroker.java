package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.stack.DelayingProxy;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Broker 2 of a stack with one broker. It can lose its link to the controller, and keep answering clients. */
public record IsolatedBroker(LoggedProcess process, DelayingProxy controllerLink) implements AutoCloseable {

    public static IsolatedBroker join(LocalStack stack, Path folder) throws IOException {
        Path firstSettings = stack.workFolder().resolve("kafka/broker.properties");
        Properties settings = new Properties();
        try (Reader reader = Files.newBufferedReader(firstSettings)) {
            settings.load(reader);
        }
        DelayingProxy link = new DelayingProxy();
        String voter = settings.getProperty("controller.quorum.voters");
        int controller = link.forward(Integer.parseInt(voter.substring(voter.lastIndexOf(':') + 1)));
        // A broker fetches metadata from the address that the controller advertises.
        settings.put(
                "advertised.listeners", settings.get("advertised.listeners") + ",CONTROLLER://127.0.0.1:" + controller);
        store(settings, firstSettings);
        stack.kafkaProcess().stop();
        stack.kafkaProcess().start();

        String listener = "CLIENTS://127.0.0.1:" + ReservedPorts.next();
        settings.putAll(Map.of(
                "process.roles",
                "broker",
                "node.id",
                "2",
                "listeners",
                listener,
                "advertised.listeners",
                listener,
                "controller.quorum.voters",
                "1@127.0.0.1:" + controller,
                "log.dirs",
                folder.resolve("data").toString()));
        Path file = folder.resolve("broker.properties");
        store(settings, file);
        // ProcessHandle truncates a command line of this length.
        Path commandLine = Path.of("/proc/" + stack.kafkaProcess().pid() + "/cmdline");
        List<String> command =
                new ArrayList<>(List.of(Files.readString(commandLine, UTF_8).split("\0", 0)));
        command.set(command.size() - 2, file.toString());
        return new IsolatedBroker(LoggedProcess.start(folder, Map.of(), command.toArray(String[]::new)), link);
    }

    private static void store(Properties settings, Path file) throws IOException {
        try (Writer writer = Files.newBufferedWriter(file)) {
            settings.store(writer, null);
        }
    }

    public void isolate() {
        controllerLink.close();
    }

    @Override
    public void close() {
        process.close();
        controllerLink.close();
    }
}
