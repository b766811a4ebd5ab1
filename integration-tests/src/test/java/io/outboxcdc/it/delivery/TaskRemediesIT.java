package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** After the change that a failed task asks for, a restart delivers every event once and in order. */
@Tag("full")
class TaskRemediesIT extends OperatedPipeline {

    private static final String BRIEF_WAITS = "server.wait.timeout.ms=3000";

    private final List<UUID> written = new ArrayList<>();

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(connect());
    }

    /** The router checks no time against a topic that a later transform chooses, and cannot dead-letter a dead letter. The events are an hour old, because a topic that refuses the current time also refuses transaction markers. */
    @ParameterizedTest
    @CsvSource({
        "RECORD_TOO_LARGE_FOR_KAFKA, max.message.bytes, 100, 1000000",
        "RECORD_REFUSED, message.timestamp.before.max.ms, 600000, 86400000"
    })
    void relaxingTheTopicsLimit(String code, String setting, String strict, String relaxed) throws Exception {
        String name = code.toLowerCase(Locale.ROOT);
        List<String> limited = List.of(name, name + ".dead-letter");
        for (String topic : limited) {
            kafka().createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of(setting, strict))));
        }
        ConvertedOutbox own = start(name, """
                transforms=outbox,rename transforms.rename.type=org.apache.kafka.connect.transforms.RegexRouter
                transforms.rename.regex=outbox.event.(.*) transforms.rename.replacement=$1
                transforms.outbox.table.field.event.timestamp=created_at""");
        own.database().execute("ALTER TABLE " + name + " ALTER created_at SET DEFAULT now() - interval '1 hour'");
        write(own);
        assertThat(FailedTask.awaitCause(connect(), name)).startsWith(code + ":");

        for (String topic : limited) {
            kafka().configure(topic, setting, relaxed);
        }

        assertARestartDelivers(own, name);
    }

    @Test
    void stoppingTheSlotsOtherClient() throws Exception {
        ConvertedOutbox own = start("taken", BRIEF_WAITS);
        stop("taken", "taken");
        write(own);
        try (Connection other =
                DriverManager.getConnection(pipeline.stack().postgres().jdbcUrl()
                        + "&replication=database&assumeMinServerVersion=14&preferQueryMode=simple")) {
            other.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyDual(
                            "START_REPLICATION SLOT taken LOGICAL 0/0 (proto_version '1', publication_names 'taken')");
            connect().resume("taken");

            assertThat(FailedTask.awaitCause(connect(), "taken")).startsWith("SLOT_IN_USE:");
        }

        assertARestartDelivers(own, own.events());
    }

    private static ConvertedOutbox start(String name, String settings) throws SQLException {
        return new ConvertedOutbox(pipeline.stack(), topics, name)
                .withDeadLetters()
                .start("jsonb", settings);
    }

    private void write(ConvertedOutbox own) throws SQLException {
        written.add(own.insert("a", "1"));
    }

    private void assertARestartDelivers(ConvertedOutbox own, String topic) throws Exception {
        write(own);
        connect().restart(own.name(), false);

        topics.await(topic, written.get(written.size() - 1), SOON);
        assertThat(topics.idsOf(topic)).isEqualTo(written);
    }
}
