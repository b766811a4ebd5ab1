package io.outboxcdc.router;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.config.EnumeratedValue;
import io.debezium.connector.SourceInfoStructMaker;
import io.outboxcdc.router.internal.connector.task.StockTaskLink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;

/** The plugin's jar in the folder of another Debezium connector, which lacks the PostgreSQL classes. */
class OtherConnectorTest {
    @Test
    void itsTaskStartsAndTheRouterWritesDeadLetters() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            jars.add(Path.of(entry).toUri().toURL());
        }

        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader withoutPostgres =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        if (name.contains(".postgresql.")) {
                            throw new ClassNotFoundException(name);
                        }
                        return super.findClass(name);
                    }
                }) {
            Thread.currentThread().setContextClassLoader(withoutPostgres);
            Supplier<?> task = (Supplier<?>) withoutPostgres
                    .loadClass(OtherTask.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat(task.get()).isEqualTo("outbox.dead-letter");
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    public static final class OtherTask implements Supplier<String> {
        @Override
        @SuppressWarnings("NullAway") // the link uses only the configuration
        public String get() {
            assertThat(new StockTaskLink().createActions(null, null, new OtherConfig()))
                    .isEmpty();
            assertThat(new BinlogReconnectGuard().createActions(null, null, new OtherConfig()))
                    .isEmpty();
            return RouterUnderTest.with()
                    .route(aRow().with("payload", "x".repeat(2_000_000)))
                    .topic();
        }
    }

    private static final class OtherConfig extends CommonConnectorConfig {
        OtherConfig() {
            super(Configuration.from(Map.of("topic.prefix", "other")), 0);
        }

        @Override
        protected @Nullable SourceInfoStructMaker<?> getSourceInfoStructMaker(Version version) {
            return null;
        }

        @Override
        public String getContextName() {
            return "Other";
        }

        @Override
        public String getConnectorName() {
            return "other";
        }

        @Override
        public EnumeratedValue getSnapshotMode() {
            return () -> "no_data";
        }

        @Override
        public Optional<EnumeratedValue> getSnapshotLockingMode() {
            return Optional.empty();
        }
    }
}
