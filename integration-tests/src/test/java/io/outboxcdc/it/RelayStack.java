package io.outboxcdc.it;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A database that is prepared for the relay alone, as where there is no logical replication, and a broker. */
public final class RelayStack implements SqlDatabase, AutoCloseable {

    static final String PASSWORD = "relay-of-a-test";

    /** What sql/README.md says to apply without a slot. */
    private static final List<String> SCRIPTS =
            List.of("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "55_holds.sql", "65_polling.sql");

    private final LocalStack stack;
    private final Path folder;
    private final List<RelayProcess> relays = new ArrayList<>();

    private RelayStack(LocalStack stack, Path folder) {
        this.stack = stack;
        this.folder = folder;
    }

    static RelayStack start(Path folder) throws IOException, SQLException {
        // As clusters that people rely on have it: the relay makes its topics, and nobody does it for the relay.
        LocalStack stack = LocalStack.start(
                TestHome.options()
                        .withSize(new StackSize(1, 0))
                        .withBrokerSettings(Map.of("auto.create.topics.enable", "false"), Map.of()),
                StartupProgress.SILENT);
        try (Connection connection = stack.postgres().connect()) {
            Path scripts = Files.createDirectories(folder.resolve("sql"));
            for (String script : SCRIPTS) {
                Files.copy(TestHome.path().resolve("sql").resolve(script), scripts.resolve(script));
            }
            SqlScripts.inFolder(scripts).with("outbox.polling", "on").applyTo(connection);
            letRelayLogIn(stack.postgres());
            return new RelayStack(stack, folder);
        } catch (IOException | SQLException | RuntimeException e) {
            stack.close();
            throw e;
        }
    }

    /** Gives an outbox with a slot what the relay needs. New events are the connector's until {@link #letRelayPublish}. */
    static void addTo(PostgresAddress database) throws SQLException {
        try (Connection connection = database.connect()) {
            SqlScripts.inFolder(TestHome.path().resolve("sql"))
                    .with("outbox.polling", "on")
                    .applyTo(connection);
        }
        letRelayLogIn(database);
    }

    /** From now on events are the relay's, in a database that had a slot. */
    static void letRelayPublish(PostgresAddress database) throws SQLException {
        new OutboxTable(database).execute("ALTER TABLE outbox ALTER COLUMN published_at DROP DEFAULT");
    }

    /** Three instances for an outbox with a slot, in the connector's place. */
    public static List<RelayProcess> takeOver(LocalStack stack, Path folder) throws IOException, SQLException {
        addTo(stack.postgres());
        letRelayPublish(stack.postgres());
        List<RelayProcess> relays = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            relays.add(RelayProcess.start(
                    folder, "relay" + i, TestStacks.jdbcUrl(stack.postgres()), stack.bootstrapServers(), Map.of()));
        }
        return relays;
    }

    static void letRelayLogIn(PostgresAddress database) throws SQLException {
        new OutboxTable(database).execute("ALTER ROLE outbox_relay PASSWORD '" + PASSWORD + "'");
    }

    LocalStack parts() {
        return stack;
    }

    OutboxTable outbox() {
        return new OutboxTable(stack.postgres());
    }

    /** Starts an instance; it ends with the stack. */
    RelayProcess relay(String name, Map<String, String> options) throws IOException {
        RelayProcess relay = RelayProcess.start(
                folder, name, TestStacks.jdbcUrl(stack.postgres()), stack.bootstrapServers(), options);
        relays.add(relay);
        return relay;
    }

    /** Ends all instances, in an orderly way. */
    void stopRelays() throws InterruptedException {
        for (RelayProcess relay : relays) {
            if (relay.isAlive()) {
                relay.stop();
            }
        }
        relays.clear();
    }

    /** Of all instances, with what each of their threads is at. */
    String logs() {
        return relays.stream().map(RelayProcess::logWithThreads).collect(Collectors.joining("\n"));
    }

    @Override
    public Connection connect() throws SQLException {
        return stack.postgres().connect();
    }

    @Override
    public void close() {
        relays.forEach(RelayProcess::close);
        stack.close();
    }
}
