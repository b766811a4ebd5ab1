package io.outboxcdc.boot;

import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.kafka.annotation.KafkaListener;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** A role without privileges on the inbox must get one error, rather than a log full of retries. */
@Tag("ci")
class InboxPrivilegesIT extends ListenerFixture {

    private final String role = "App-" + topic;

    static class Orders extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
        }
    }

    @ParameterizedTest
    @CsvSource({"outbox,inbox", "billing,billing.seen"})
    void theApplicationStartsOnceThePrintedStatementHasRun(String pipeline, String table, CapturedOutput log)
            throws SQLException {
        install(pipeline, table);
        place("k", "a");

        Throwable refusal = catchThrowable(() -> startAsRole("outbox.inbox.table=" + table));

        assertThat(refusal).isNotNull();
        assertThat(log).doesNotContain("permission denied");
        String message = NestedExceptionUtils.getMostSpecificCause(refusal).getMessage();
        database.execute(message.substring(message.indexOf("GRANT")));
        startAsRole("outbox.inbox.table=" + table);
        eventually(() -> assertThat(column("SELECT text FROM effect")).containsExactly("a"));
    }

    @Test
    void anInboxFromAMigrationNeedsOnlyThePrintedGrant() throws Exception {
        prepare();
        try (InputStream migration = SqlScripts.class.getResourceAsStream("scripts/application/inbox.sql")) {
            database.execute(new String(Objects.requireNonNull(migration).readAllBytes(), StandardCharsets.UTF_8));
        }
        createRole();
        place("k", "a");

        Throwable refusal = Objects.requireNonNull(catchThrowable(this::startAsRole));

        String message = String.valueOf(
                NestedExceptionUtils.getMostSpecificCause(refusal).getMessage());
        database.execute(message.substring(message.indexOf("GRANT SELECT")));
        startAsRole();
        awaitEffects("a");
    }

    @Test
    void directGrantsOnTheTablesSuffice() throws SQLException {
        install("outbox", "inbox");
        database.execute("GRANT ALL ON inbox, inbox_message, inbox_offset TO \"" + role + "\"");
        place("k", "a");

        startAsRole();

        awaitEffects("a");
    }

    @Test
    void theConsumerRoleSufficesToDeleteOldClaims() throws SQLException {
        install("outbox", "inbox");
        database.execute("GRANT inbox_consumer TO \"" + role + "\"");
        place("k", "a");

        startAsRole("outbox.inbox.retention.window=1s", "outbox.inbox.retention.interval=100ms");

        awaitEffects("a");
        eventually(() -> assertThat(column("SELECT message_id FROM inbox")).isEmpty());
    }

    @Test
    void aListenerThatDoesNotStartNeedsNoPrivileges() throws SQLException {
        install("outbox", "inbox");

        startAsRole("spring.kafka.listener.auto-startup=false");

        assertThat(context.isRunning()).isTrue();
    }

    @Test
    void aLoginThatFailsAtStartupIsRetried() throws SQLException {
        install("outbox", "inbox");
        database.execute("GRANT inbox_consumer TO \"" + role + "\"; ALTER ROLE \"" + role + "\" NOLOGIN");
        place("k", "a");

        startAsRole("spring.datasource.hikari.connection-timeout=250");
        database.execute("ALTER ROLE \"" + role + "\" LOGIN");

        awaitEffects("a");
    }

    private void install(String pipeline, String table) throws SQLException {
        prepare();
        try (Connection connection = DriverManager.getConnection(url)) {
            SqlScripts.bundled()
                    .named(PipelineNames.of(pipeline).withInbox(TableName.parse(table)))
                    .only("70_inbox.sql")
                    .applyTo(connection);
        }
        createRole();
    }

    private void createRole() {
        database.execute("CREATE ROLE \"%1$s\" LOGIN; GRANT ALL ON effect, effect_seq_seq TO \"%1$s\"".formatted(role));
    }

    private void startAsRole(String... properties) {
        context = Application.on(url, settings().toArray(String[]::new))
                .properties("spring.datasource.url=" + url.replace("user=postgres", "user=" + role))
                .properties("outbox.sql.init=never")
                .properties(properties)
                .sources(Orders.class)
                .run();
    }
}
