package io.outboxcdc.it.sql;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Empty databases for a test, emptied again after it, with their slots and the server's roles. A server of each kind runs
 * until the last test of the run has ended.
 */
final class Databases implements BeforeEachCallback, AfterEachCallback {
    private static final Map<String, String> LOGICAL =
            Map.of("wal_level", "logical", "synchronous_commit", "on", "max_prepared_transactions", "2");

    /** Not in JUnit's store, which Failsafe closes after each class when it forks. They stop with the JVM. */
    private static final Map<PostgresVersion, Server> SHARED = new EnumMap<>(PostgresVersion.class);

    private final List<TestDatabase> open = new ArrayList<>();

    private @Nullable ExtensionContext context;

    /** A server with {@code wal_level = logical}. */
    TestDatabase create(PostgresVersion version) throws SQLException {
        return createOn(SHARED.computeIfAbsent(version, key -> new Server(start(version, LOGICAL), new ArrayList<>())));
    }

    TestDatabase create(PostgresVersion version, Map<String, String> serverSettings) throws SQLException {
        Server server = Objects.requireNonNull(context)
                .getRoot()
                .getStore(Namespace.create(Databases.class))
                .computeIfAbsent(
                        version + " " + serverSettings,
                        key -> new Server(start(version, serverSettings), new ArrayList<>()),
                        Server.class);
        return createOn(server);
    }

    private TestDatabase createOn(Server server) throws SQLException {
        TestDatabase database = server.database(open);
        open.add(database);
        return database;
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        context = test;
    }

    @Override
    public void afterEach(ExtensionContext test) throws SQLException {
        for (TestDatabase database : open) {
            database.empty();
        }
        for (TestDatabase database : open) {
            database.dropRoles();
        }
        open.clear();
    }

    private static EmbeddedServer start(PostgresVersion version, Map<String, String> settings) {
        EmbeddedPostgres.Builder builder = version.server();
        settings.forEach(builder::setServerConfig);
        try {
            return EmbeddedServer.start(builder);
        } catch (IOException e) {
            throw new UncheckedIOException("PostgreSQL " + version + " does not start with " + settings, e);
        }
    }

    private record Server(EmbeddedServer postgres, List<TestDatabase> databases) implements AutoCloseable {
        /** The first one that is not among those in use. */
        TestDatabase database(List<TestDatabase> inUse) throws SQLException {
            int index = (int) databases.stream().filter(inUse::contains).count();
            if (index == databases.size()) {
                databases.add(TestDatabase.create(postgres, "test_" + index));
            }
            return databases.get(index);
        }

        @Override
        public void close() throws IOException {
            postgres.close();
        }
    }
}
