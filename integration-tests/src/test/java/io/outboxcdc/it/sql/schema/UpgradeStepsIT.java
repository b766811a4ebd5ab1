package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The first step of docs/how-to/upgrade.md#postgresql must find every session that could write an event after the last
 * check of the slot.
 */
@Tag("ci")
class UpgradeStepsIT extends EachPostgresVersion {

    private static final List<String> BLOCKS = DocumentedSql.of("how-to/upgrade.md", "PostgreSQL");
    private static final String NOBODY_CAN_WRITE = BLOCKS.get(1);

    @BeforeEach
    void createOutbox() throws SQLException {
        database.apply();
    }

    @AfterEach
    void letWrite() throws SQLException {
        database.run("ALTER SYSTEM RESET default_transaction_read_only", "SELECT pg_reload_conf()");
        awaitReadOnly("off");
    }

    @Test
    @Tag("smoke")
    void aTransactionThatHasOnlyReadOrPreparedCanStillWriteAnEvent() throws SQLException {
        try (Connection reader = database.connect();
                Statement statement = reader.createStatement()) {
            reader.setAutoCommit(false);
            statement.execute("SELECT count(*) FROM outbox");
            database.runAs("postgres", "BEGIN", Events.INSERT, "PREPARE TRANSACTION 'order'");

            letNobodyWrite();

            assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("f");
            statement.execute(Events.INSERT);
            reader.commit();
        }
        assertThat(database.one(NOBODY_CAN_WRITE)).as("one is prepared").isEqualTo("f");
        database.run("COMMIT PREPARED 'order'");
        assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("t");
    }

    /** Its session hears of the setting only when the call has ended. */
    @Test
    void aProcedureThatCommitsCanStillWriteAnEvent() throws Exception {
        database.run("SELECT pg_advisory_lock(1)");
        CompletableFuture<Void> procedure = CompletableFuture.runAsync(
                () -> {
                    try {
                        database.runAs("postgres", """
                        DO $$ BEGIN
                            WHILE NOT pg_try_advisory_lock(1) LOOP
                                COMMIT;
                                PERFORM pg_sleep(0.01);
                            END LOOP;
                            %s;
                        END $$""".formatted(Events.INSERT));
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    }
                },
                Thread.ofPlatform()::start);
        await().atMost(SOON)
                .until(() -> database.one("SELECT count(*) FROM pg_stat_activity"
                                + " WHERE query LIKE 'DO%' AND state = 'active'")
                        .equals("1"));

        letNobodyWrite();

        assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("f");
        database.run("SELECT pg_advisory_unlock(1)");
        procedure.join();
        assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("t");
    }

    @Test
    void aRoleWithAValueOfItsOwnCanStillWriteAnEvent() throws SQLException {
        database.run(
                "CREATE ROLE shop LOGIN",
                "GRANT outbox_writer TO shop",
                "ALTER ROLE shop SET default_transaction_read_only = off");

        letNobodyWrite();

        assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("f");
        database.runAs("shop", Events.INSERT);
        database.runAs(
                "postgres",
                "SET default_transaction_read_only = off",
                "ALTER ROLE shop RESET default_transaction_read_only");
        assertThat(database.one(NOBODY_CAN_WRITE)).isEqualTo("t");
    }

    private void letNobodyWrite() throws SQLException {
        database.run(BLOCKS.get(0).split(";\\s*"));
        awaitReadOnly("on");
        await().atMost(SOON)
                .until(() -> database.one("SELECT now() > pg_conf_load_time() + interval '1 second'")
                        .equals("t"));
    }

    private void awaitReadOnly(String value) {
        await().atMost(SOON)
                .until(() -> database.one("SHOW default_transaction_read_only").equals(value));
    }
}
