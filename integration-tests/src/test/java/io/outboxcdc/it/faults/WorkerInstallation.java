package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.TestHome;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A root folder for a stack whose workers can be given other software. It holds nothing but references to jars, which a worker
 * resolves when it starts: one that runs keeps what it has, as on a machine of its own.
 */
public record WorkerInstallation(Path home) {

    private static final String RUNTIME = "demo/local-stack/target/runtime";

    /** With the software of the project's own stack. */
    public static WorkerInstallation in(Path home) throws IOException {
        Files.createDirectories(home.resolve(RUNTIME));
        for (String shared : List.of("connector-configs", "demo/local-broker", "sql")) {
            Files.createSymbolicLink(home.resolve(shared), TestHome.path().resolve(shared));
        }
        for (String cache : List.of(RUNTIME + "/class-archives", RUNTIME + "/postgres")) {
            Files.createSymbolicLink(
                    home.resolve(cache), Files.createDirectories(TestHome.path().resolve(cache)));
        }
        WorkerInstallation installation = new WorkerInstallation(home);
        for (Software software : Software.values()) {
            installation.install(software, software.current);
        }
        return installation;
    }

    /** For a worker that the test starts itself. */
    public String connectClassPath() {
        return home.resolve(RUNTIME).resolve("connect") + "/*";
    }

    void installEarlier(Software software) throws IOException {
        install(software, software.earlier);
    }

    public void installCurrent(Software software) throws IOException {
        install(software, software.current);
    }

    public void install(Software software, String folder) throws IOException {
        List<Path> jars = filesIn(TestHome.path().resolve(folder)).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .toList();
        switch (software) {
            case DEBEZIUM -> linkPlugin(jars);
            case CONNECT -> link("connect", jars);
        }
    }

    private void linkPlugin(List<Path> jars) throws IOException {
        Path router = TestHome.path()
                .resolve("smt-outbox-router/target/smt-outbox-router-%s.jar".formatted(TestHome.projectVersion()));
        link(
                "plugins/debezium-connector-postgres",
                Stream.concat(jars.stream(), Stream.of(router)).toList());
    }

    private void link(String name, List<Path> jars) throws IOException {
        Path folder = emptied(name);
        for (Path jar : jars) {
            Files.createSymbolicLink(folder.resolve(jar.getFileName()), jar);
        }
    }

    private Path emptied(String name) throws IOException {
        Path folder = Files.createDirectories(home.resolve(RUNTIME).resolve(name));
        for (Path file : filesIn(folder)) {
            Files.delete(file);
        }
        return folder;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    /** What a worker is made of, and where the build has put two versions of it. */
    public enum Software {
        DEBEZIUM(
                "Debezium",
                "io.debezium.connector.postgresql.PostgresConnector",
                "integration-tests/target/debezium-earlier/debezium-connector-postgres",
                "smt-outbox-router/target/debezium/%s/debezium-connector-postgres"
                        .formatted(System.getProperty("debezium.version"))),

        /** The broker's Kafka is an earlier one, and its tools bring a whole worker along. */
        CONNECT(
                "Kafka Connect",
                "org.apache.kafka.connect.json.JsonConverter",
                "demo/local-broker/target/kafka",
                RUNTIME + "/connect");

        final String label;

        /** A plugin that has the version of the whole. */
        final String plugin;

        private final String earlier;
        private final String current;

        Software(String label, String plugin, String earlier, String current) {
            this.label = label;
            this.plugin = plugin;
            this.earlier = earlier;
            this.current = current;
        }
    }
}
