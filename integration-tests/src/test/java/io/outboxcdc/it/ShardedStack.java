package io.outboxcdc.it;

import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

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
        return Outboxctl.startWith(environment(), arguments).expect(exitCode, SOON);
    }

    /** With the generated configuration. */
    SlotMonitor startMonitor() throws Exception {
        new OutboxTable(stack.postgres()).execute("ALTER ROLE outbox_monitor PASSWORD '" + stack.cdcPassword() + "'");
        Path file = folder.resolve("slot-monitor.properties");
        Files.writeString(
                file,
                Files.readString(file).replace("state.file=", "state.file=" + folder + "/")
                        + "http.port=0\nsample.interval=1s\n");
        return TestMonitors.start(file, environment());
    }

    Map<String, String> environment() {
        PostgresAddress database = stack.postgres();
        Map<String, String> variables = new HashMap<>(TestStacks.environment(stack));
        variables.put("OUTBOX_DB_HOST", database.host());
        variables.put("OUTBOX_DB_PORT", String.valueOf(database.port()));
        variables.put("OUTBOX_DB_NAME", database.database());
        variables.put("OUTBOX_MONITOR_PASSWORD", stack.cdcPassword());
        return variables;
    }
}
