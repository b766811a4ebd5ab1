package io.outboxcdc.spring;

import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.InitializingBean;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Applies the bundled scripts at startup. They are idempotent, so they need no migration history. */
final class SqlInstaller implements InitializingBean {

    private static final Log LOG = LogFactory.getLog(SqlInstaller.class);

    /** Serializes instances that start together. */
    private static final String LOCK = "hashtextextended('outbox installation', 0)";

    private final Supplier<DataSource> dataSource;
    private final Supplier<Optional<DataSource>> inboxSource;
    private final OutboxProperties properties;

    SqlInstaller(
            Supplier<DataSource> dataSource, Supplier<Optional<DataSource>> inboxSource, OutboxProperties properties) {
        this.dataSource = dataSource;
        this.inboxSource = inboxSource;
        this.properties = properties;
    }

    @Override
    public void afterPropertiesSet() throws SQLException {
        switch (properties.sql().init()) {
            case NEVER -> {}
            case ALWAYS -> installAll(scripts());
            case INBOX -> installInbox(inboxSource.get().orElseGet(dataSource));
            case WITHOUT_SLOT -> {
                LOG.warn(
                        "outbox.sql.init=without-slot creates no replication slot. The connector never sees events written without one.");
                installAll(scripts().withoutSlot());
            }
        }
    }

    private void installAll(SqlScripts scripts) throws SQLException {
        Optional<DataSource> inbox = inboxSource.get();
        apply(scripts, dataSource.get());
        if (inbox.isPresent()) {
            installInbox(inbox.get());
        }
    }

    private void installInbox(DataSource target) throws SQLException {
        apply(scripts().only("70_inbox.sql"), target);
    }

    private SqlScripts scripts() {
        SqlScripts scripts = SqlScripts.bundled()
                .named(PipelineNames.of(properties.name())
                        .withOutbox(TableName.parse(properties.table()))
                        .withInbox(TableName.parse(properties.inbox().table())));
        for (Map.Entry<String, String> setting : properties.sql().settings().entrySet()) {
            // An environment variable's underscores arrive as dots.
            scripts = scripts.with("outbox." + setting.getKey().replaceAll("[-.]", "_"), setting.getValue());
        }
        return scripts;
    }

    private void apply(SqlScripts scripts, DataSource target) throws SQLException {
        LOG.info("Applying the outbox SQL. Creating a replication slot waits for open write transactions to end.");
        try (Connection connection = target.getConnection();
                Statement statement = connection.createStatement()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true);
            statement.execute("SELECT pg_advisory_lock(" + LOCK + ")");
            try {
                scripts.applyTo(connection)
                        .forEach(script -> script.notices().forEach(notice -> LOG.info(script.name() + ": " + notice)));
            } finally {
                if (!connection.isClosed()) {
                    statement.execute("SELECT pg_advisory_unlock(" + LOCK + ")");
                    connection.setAutoCommit(autoCommit);
                }
            }
        }
    }
}
