package io.outboxcdc.stack;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** Describes the process of a polling relay, with the relay's default settings and the worker's JVM options. */
final class RelayPart {

    private RelayPart() {}

    static Part of(StackOptions options, WorkFolder workFolder, PostgresAddress database, String bootstrapServers) {
        Path folder = workFolder.path().resolve("relay");
        Path file = folder.resolve("relay.properties");
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "jdbc.url",
                "jdbc:postgresql://" + database.host() + ":" + database.port() + "/" + database.database(),
                "jdbc.user",
                database.user(),
                "jdbc.password",
                "${env:RELAY_PASSWORD}",
                "kafka.bootstrap.servers",
                bootstrapServers,
                "http.port",
                "0"));
        PropertiesFile.write(file, settings);
        List<String> command = new ArrayList<>(JavaCommand.plain(
                folder, options.jvms().workerHeap(), options.jvms().flags()));
        command.addAll(List.of(
                "-cp", RuntimeFolder.in(options.home()).relayClassPath(), "io.outboxcdc.relay.Main", file.toString()));
        return new Part(
                "Polling relay",
                () -> command,
                Map.of("RELAY_PASSWORD", database.password()),
                folder,
                workFolder.log("relay"),
                () -> ownsAllShards(database),
                "TERM",
                "KILL");
    }

    private static boolean ownsAllShards(PostgresAddress database) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT bool_and((leased_until > now()) IS TRUE) FROM outbox_shard")) {
            return row.next() && row.getBoolean(1);
        } catch (SQLException e) {
            return false;
        }
    }
}
