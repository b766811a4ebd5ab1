package io.outboxcdc.it;

import io.outboxcdc.admin.internal.alert.AlertRule;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code outboxctl} and the files that {@code init --shards} generates against a stack. */
record ShardedStack(LocalStack stack, Path folder, int count) {

    static final Duration SOON = Duration.ofMinutes(3);

    /** The first steps of docs/how-to/scale-out.md. */
    void prepare(String... options) throws Exception {
        run(
                0,
                Stream.concat(
                                Stream.of("init", folder.toString(), "--name=outbox", "--shards=" + count),
                                Stream.of(options))
                        .toArray(String[]::new));
        try (Connection connection = stack.postgres().connect()) {
            SqlScripts.inFolder(folder.resolve("sql"))
                    .with("outbox.reshard", "on")
                    .applyTo(connection);
        }
    }

    void migrate(String script) throws Exception {
        new OutboxTable(stack.postgres())
                .execute(Files.readString(folder.resolve("sql/migrations/" + script + ".sql")));
    }

    Outboxctl deploy(int exitCode) throws Exception {
        return run(
                exitCode,
                Stream.concat(
                                Stream.of("deploy"),
                                shards().map(shard -> folder.resolve(shard.connector("connector") + ".json")
                                        .toString()))
                        .toArray(String[]::new));
    }

    Stream<Shard> shards() {
        return new Shard("outbox", 1, count).all().stream();
    }

    Outboxctl run(int exitCode, String... arguments) throws Exception {
        Outboxctl run = Outboxctl.startWith(environment(), arguments);
        assertThat(run.awaitExit(SOON)).as(run.everything()).isEqualTo(exitCode);
        return run;
    }

    /** With the generated configuration. */
    SlotMonitor startMonitor() throws Exception {
        new OutboxTable(stack.postgres()).execute("ALTER ROLE outbox_monitor PASSWORD '" + stack.cdcPassword() + "'");
        Path file = folder.resolve("slot-monitor.properties");
        Files.writeString(
                file,
                Files.readString(file).replace("state.file=", "state.file=" + folder + "/")
                        + "http.port=0\nsample.interval=1s\n");
        return SlotMonitor.start(ConfigurationReader.read(file, environment(), AlertRule.names()));
    }

    Map<String, String> environment() {
        PostgresAddress database = stack.postgres();
        return Map.of(
                "JDBC_URL",
                database.jdbcUrl(),
                "KAFKA_BOOTSTRAP_SERVERS",
                stack.bootstrapServers(),
                "CONNECT_URL",
                stack.connectUrl().toString(),
                "OUTBOX_DB_HOST",
                database.host(),
                "OUTBOX_DB_PORT",
                String.valueOf(database.port()),
                "OUTBOX_DB_NAME",
                database.database(),
                "OUTBOX_MONITOR_PASSWORD",
                stack.cdcPassword());
    }
}
