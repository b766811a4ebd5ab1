package io.outboxcdc.it.delivery;

import io.outboxcdc.it.delivery.WrongFile.Mistake;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A mistake in the README's connector file costs no event, although a plain PUT bypasses the checks of {@code deploy}. */
@Tag("full")
class WrongFileIT extends OperatedPipeline {

    private static final String TOPIC = "outbox.event.order";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static int connectors;

    /** Each test has its own connector, and therefore no offset. */
    private String name;

    private UUID first;

    @BeforeEach
    void installANewSlotAndWriteAnEvent() throws SQLException {
        name = "outbox-" + ++connectors;
        StackReset.removeConnectors(connect());
        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM pg_replication_slots WHERE active") == 0);
        outbox.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        outbox.execute("DELETE FROM outbox_slot; DELETE FROM outbox");
        outbox.execute("INSERT INTO outbox_slot (slot_name, publication_name, registered_lsn)"
                + " SELECT slot_name, 'outbox', lsn FROM pg_create_logical_replication_slot('outbox', 'pgoutput')");
        first = write();
    }

    static Stream<WrongFile> mistakes() {
        return WrongFile.all().filter(file -> file.toString().matches(System.getProperty("wrong.files", ".*")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void eachMistakeDeliversOrNamesItsSetting(WrongFile file) throws Exception {
        HttpResponse<String> response = put(file.applyTo(settings()));
        UUID second = write();

        switch (file.outcome()) {
            case REJECTED -> {
                assertThat(response.statusCode()).as(response.body()).isGreaterThanOrEqualTo(400);
                assertThat(response.body()).containsPattern(file.name());
                assertThat(connect().names()).isEmpty();
                assertTheSlotHas(2);
            }
            case FAILS -> {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
                assertThat(awaitFailure().cause()).containsPattern(file.name());
                assertTheSlotHas(2);
                correctAndAwait(first, second);
            }
            case DELIVERS -> {
                assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
                awaitEvents(first, second);
                correctAndAwait(first, second);
            }
            case NOT_HEALTHY -> {
                await().atMost(SOON)
                        .until(() -> ConnectCalls.offsets(connect(), name).isPresent() && outbox.slotIsRead("outbox"));
                CommandResult status = Outboxctl.run(environment(), "status", "--connector=" + name);
                assertThat(status.output()).startsWith("DEGRADED").contains("[transforms]");
                correctAndAwait();
                run(0, "replay --yes --connector=" + name + " " + first + " " + second);
                awaitEvents(first, second);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "slot.name, MISTYPED_VALUE, outbox",
        "table.include.list, MISTYPED_VALUE, public.outbox",
        "publication.name, OMITTED, outbox",
        "plugin.name, OMITTED, pgoutput"
    })
    void theErrorHasTheInstalledValueAndIsPermanent(String setting, Mistake mistake, String installed)
            throws Exception {
        put(WrongFile.of(setting, mistake).applyTo(settings()));

        TaskFailure failure = awaitFailure();

        assertThat(failure.cause()).contains(setting, " " + installed);
        assertThat(failure.retriable()).isFalse();
        assertTheSlotHas(1);
        correctAndAwait(first);
    }

    @Test
    void aSlotThatItsUserCreatedIsReadAndItsOffsetSkipsNothingInAnother() throws Exception {
        outbox.execute("SELECT pg_create_logical_replication_slot('second', 'pgoutput')");
        put(settingsWith("slot.name", "second"));
        UUID second = write();
        awaitEvents(second);
        outbox.writeElsewhere();
        String written = outbox.walPosition();
        await().atMost(SOON)
                .until(() -> outbox.number("SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn >= '"
                                + written + "'")
                        == 1);

        correctAndAwait(first);
    }

    @Test
    void anUpdateThatMistypesTheSlotNamesTheFormerOne() throws Exception {
        put(settings());
        awaitEvents(first);
        outbox.awaitConfirmed(SOON);

        put(settingsWith("slot.name", "outbx"));

        assertThat(awaitFailure().cause()).contains("slot.name", "outbx", " outbox");
        correctAndAwait(write());
    }

    @Test
    void aPublicationOfOtherTablesIsRefused() throws Exception {
        outbox.execute("CREATE TABLE orders (id int PRIMARY KEY); CREATE PUBLICATION orders FOR TABLE orders");

        put(settingsWith("publication.name", "orders"));

        assertThat(awaitFailure().cause()).contains("publication.name", "orders", " outbox");
        assertTheSlotHas(1);
    }

    private static UUID write() throws SQLException {
        return outbox.insert(OutboxRow.of("order"));
    }

    private static Map<String, String> settings() {
        Map<String, String> settings = ConnectorVariant.shipped(WrongFile.FILE);
        settings.put("database.port", String.valueOf(pipeline.stack().postgres().port()));
        settings.put("database.dbname", pipeline.stack().postgres().database());
        settings.put("database.password", pipeline.stack().cdcPassword());
        return settings;
    }

    private static Map<String, String> settingsWith(String setting, String value) {
        Map<String, String> settings = settings();
        settings.put(setting, value);
        return settings;
    }

    private HttpResponse<String> put(Map<String, String> settings) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(pipeline.stack().connectUrl() + "/connectors/" + name + "/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(ConnectorVariant.json(settings)))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private TaskFailure awaitFailure() {
        return await().atMost(SOON)
                .until(
                        () -> connect().status(name).stream()
                                .flatMap(status -> Stream.concat(
                                        Stream.of(status.trace()),
                                        status.tasks().stream().map(ReportedState.Task::trace)))
                                .flatMap(trace -> TaskFailure.of(trace).stream())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** The installed slot is the only one, and has confirmed none of its events. */
    private static void assertTheSlotHas(int events) throws SQLException {
        await().atMost(SOON).until(outbox::slotIsFree);
        assertThat(outbox.text("SELECT string_agg(slot_name, ',') FROM pg_replication_slots"))
                .isEqualTo("outbox");
        assertThat(outbox.number("SELECT count(*) FROM pg_logical_slot_peek_binary_changes('outbox', NULL, NULL,"
                        + " 'proto_version', '1', 'publication_names', 'outbox') WHERE get_byte(data, 0) = ascii('I')"))
                .isEqualTo(events);
    }

    /** The last event is written once the former task has stopped, so it proves that the corrected file runs. */
    private void correctAndAwait(UUID... written) throws Exception {
        connect().stop(name);
        assertThat(put(settings()).statusCode()).isEqualTo(200);
        connect().resume(name);
        awaitEvents(write());
        assertThat(topics.idsOf(TOPIC)).containsAll(List.of(written));
    }

    private void awaitEvents(UUID... ids) {
        for (UUID id : ids) {
            topics.await(TOPIC, id, SOON, () -> String.valueOf(connect().status(name)));
        }
    }
}
