package io.outboxcdc.stack;

import io.outboxcdc.pipeline.postgres.Sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** Describes the process of a polling relay, with the relay's default settings and the worker's JVM options. */
final class RelayPart {

    private RelayPart() {}

    static ChildProcess of(StackContext stack, PostgresAddress database, String bootstrapServers) {
        Path folder = stack.workFolder().path().resolve("relay");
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
        JvmProfile jvms = stack.options().jvms();
        List<String> command = JavaCommand.plain(folder, jvms.workerHeap(), jvms.flags());
        command.addAll(List.of("-cp", stack.runtime().relayClassPath(), "io.outboxcdc.relay.Main", file.toString()));
        Map<String, String> environment = Map.of("RELAY_PASSWORD", database.password());
        return stack.jvm("Polling relay", folder, () -> command, environment, () -> ownsAllShards(database));
    }

    private static boolean ownsAllShards(PostgresAddress database) {
        try (Connection connection = database.connect()) {
            return Sql.isTrue(connection, "SELECT bool_and((leased_until > now()) IS TRUE) FROM outbox_shard");
        } catch (SQLException e) {
            return false;
        }
    }
}
