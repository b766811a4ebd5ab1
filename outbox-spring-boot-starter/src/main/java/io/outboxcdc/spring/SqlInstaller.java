package io.outboxcdc.spring;

import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.InitializingBean;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Applies the bundled scripts at startup. They are idempotent, so they need no migration history. */
record SqlInstaller(
        Supplier<DataSource> dataSource, Supplier<Optional<DataSource>> inboxSource, OutboxProperties properties)
        implements InitializingBean {

    private static final Log LOG = LogFactory.getLog(SqlInstaller.class);

    @Override
    public void afterPropertiesSet() throws SQLException, InterruptedException {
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

    private void installAll(SqlScripts scripts) throws SQLException, InterruptedException {
        Optional<DataSource> inbox = inboxSource.get();
        apply(scripts, dataSource.get());
        if (inbox.isPresent()) {
            installInbox(inbox.get());
        }
    }

    private void installInbox(DataSource target) throws SQLException, InterruptedException {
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

    private void apply(SqlScripts scripts, DataSource target) throws SQLException, InterruptedException {
        LOG.info("Applying the outbox SQL. Creating a replication slot waits for open write transactions to end.");
        try (Connection connection = target.getConnection()) {
            SqlTransactions.inAutoCommit(
                    connection,
                    () -> scripts.applyTo(connection, properties.sql().timeout(), LOG::info)
                            .forEach(script ->
                                    script.notices().forEach(notice -> LOG.info(script.name() + ": " + notice))));
        } catch (SQLTimeoutException e) {
            throw new IllegalStateException(
                    "Cannot install the outbox SQL: " + e.getMessage()
                            + ". Find its session in pg_stat_activity, or raise outbox.sql.timeout.",
                    e);
        }
    }
}
