package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.ReservedPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;

/** A real broker on the loopback address. A destination is {@code events} or {@code dead-letter} of the pipeline {@code billing}. */
abstract class TestBroker {

    record Received(Map<String, String> headers, String body) {}

    final int port = ReservedPorts.next();
    final Path folder;

    /** The value of {@code init --broker}, and the folder of the broker's data. */
    final String name;

    TestBroker(String name, Path folder) {
        this.name = name;
        this.folder = folder;
    }

    abstract String url();

    /** In the order of their start, with the server last. */
    abstract List<LoggedProcess> processes();

    abstract AutoCloseable connect() throws Exception;

    void start() throws IOException {
        for (LoggedProcess process : processes()) {
            process.start();
        }
        processes().get(processes().size() - 1).awaitUntil(() -> {
            connect().close();
            return true;
        });
    }

    void kill() {
        processes().forEach(LoggedProcess::kill);
    }

    /** Restarts the broker without its messages and destinations. */
    void loseStorage() throws IOException {
        kill();
        Files.move(folder.resolve(name), folder.resolve("lost-storage"));
        start();
    }

    /** Applies the files of {@code init}. */
    abstract void define() throws Exception;

    /** Returns a destination that has all later events, whatever the consumer takes. */
    abstract String copyOfEvents() throws Exception;

    /** How many messages the destination has received, duplicates included. */
    abstract long count(String destination) throws Exception;

    abstract List<Received> read(String destination) throws Exception;

    /** Runs the manual's consumer until it fails or is interrupted. */
    abstract void consume(Connection database) throws Exception;
}
