package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A pipeline that has delivered events gets another {@code slot.name} with a plain PUT. Obeying the task's error loses nothing. */
@Tag("full")
class NewSlotIT extends OperatedPipeline {

    private static final String PAGE = "docs/how-to/maintain.md#move-to-a-new-slot";
    private static final String TOPIC = "outbox.event.order";

    /** The ways in which a connector comes to have no offset. */
    enum Mistake {
        NEW_TOPIC_PREFIX,
        DELETED_OFFSET,
        NEW_CONNECTOR
    }

    private final List<UUID> written = new ArrayList<>();
    private final Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
    private String name = "outbox";

    @TempDir
    private Path folder;

    @BeforeEach
    void reset() throws Exception {
        StackReset.removeConnectors(connect());
        StackReset.apply(pipeline.stack());
        topics.close();
        topics = new Topics(pipeline.stack().bootstrapServers());
        settings.put("database.port", String.valueOf(pipeline.stack().postgres().port()));
        settings.put("database.dbname", pipeline.stack().postgres().database());
        settings.put("database.password", pipeline.stack().cdcPassword());
    }

    @ParameterizedTest
    @EnumSource
    void withoutAnOffsetTheTaskNamesTheInstalledSlot(Mistake mistake) throws Exception {
        deliverAndStop();
        settings.put("slot.name", "orders");
        switch (mistake) {
            case NEW_TOPIC_PREFIX -> settings.put("topic.prefix", "orders");
            case DELETED_OFFSET -> connect().deleteOffsets(name);
            case NEW_CONNECTOR -> {
                connect().delete(name);
                name = "orders";
                settings.remove("slot.name");
            }
        }

        start();

        assertThat(awaitFailure()).contains("slot.name", "slot outbox", PAGE);
        assertThat(slots()).isEqualTo("outbox");
        connect().stop(name);
        settings.put("slot.name", "outbox");
        start();
        if (mistake == Mistake.NEW_CONNECTOR) {
            assertThat(awaitFailure()).contains("OFFSET_GAP", "slot recover --connector orders");
            run(0, "slot recover --connector orders --yes");
        }
        assertEachEventArrivesOnce();
    }

    @Test
    @RequiresProgram("psql")
    void theLinkedStepsMoveARouterWithHolds() throws Exception {
        start();
        UUID invalid = outbox.insertUnchecked(OutboxRow.of("not a topic").key("held"));
        topics.await("outbox.dead-letter", invalid, SOON);
        run(0, "deadletters discard --yes " + invalid);
        deliverAndStop();
        settings.put("slot.name", "orders");
        start();
        assertThat(awaitFailure()).contains("slot outbox", PAGE);

        followThePage();
    }

    @Test
    @RequiresProgram("psql")
    void theLinkedStepsAlsoWorkAfterTheOffsetWasDeleted() throws Exception {
        deliverAndStop();
        connect().deleteOffsets(name);
        settings.put("slot.name", "orders");
        start();
        assertThat(awaitFailure()).contains("slot outbox", PAGE);

        followThePage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"connector", "connector_and_driver"})
    @RequiresProgram("psql")
    void aLaterSlotIsRefusedAndTheLinkedStepsLoseNothing(String flushMode) throws Exception {
        settings.put("lsn.flush.mode", flushMode);
        settings.put("accept.unsafe.settings", "lsn.flush.mode");
        deliverAndStop();
        outbox.execute("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        settings.put("slot.name", "orders");
        start();
        assertThat(awaitFailure()).contains("slot outbox", PAGE);

        outbox.execute("SELECT pg_drop_replication_slot('orders')");
        // The deploy command accepts no other mode.
        settings.put("lsn.flush.mode", "connector");
        followThePage();
    }

    @Test
    void aSlotThatWasCreatedAheadOnAQuietOutboxIsRead() throws Exception {
        start();
        written.add(delivered(row()));
        outbox.execute("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        outbox.writeElsewhere();
        outbox.awaitConfirmed(SOON);
        stop(name, "outbox");
        write();
        settings.put("slot.name", "orders");

        start();

        assertEachEventArrivesOnce();
    }

    private void followThePage() throws Exception {
        List<String> commands = DocumentedBlocks.of(PAGE, "sh");
        List<String> statements = DocumentedBlocks.of(PAGE, "sql").stream()
                .map(block -> block.replace(":'new'", "'orders'"))
                .toList();
        assertThat(List.of(commands, statements)).allMatch(blocks -> blocks.size() == 3);
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        Map<String, String> login = Map.of(
                "PGUSER", pipeline.stack().postgres().user(),
                "PGPASSWORD", pipeline.stack().postgres().password());
        outbox.execute("SELECT outbox_look_at_slots()");

        run(0, arguments(commands.get(0)));
        outbox.execute(statements.get(0));
        write();
        outbox.execute(statements.get(1));
        Shell.run(
                commands.get(1)
                        .replace("5432/shop", settings.get("database.port") + "/" + settings.get("database.dbname")),
                login);
        run(0, arguments(commands.get(2)).replace("connector.json", file.toString()));
        outbox.execute(statements.get(2));

        assertEachEventArrivesOnce();
        run(0, "verify");
        run(0, "verify --at-least-once");
        run(0, "schema apply");
        outbox.execute("SELECT outbox_look_at_slots()");
        assertThat(slots()).isEqualTo("orders");
        assertThat(outbox.text("SELECT string_agg(concat_ws(' ', slot_name, failover, owes_events), ',')"
                        + " FROM outbox_slot LEFT JOIN pg_replication_slots USING (slot_name)"))
                .isEqualTo("orders t f");
    }

    private static String arguments(String command) {
        return command.strip().replaceFirst("^outboxctl ", "");
    }

    /** Leaves one event in the slot. */
    private void deliverAndStop() throws SQLException {
        start();
        written.add(delivered(row()));
        outbox.awaitConfirmed(SOON);
        stop(name, "outbox");
        write();
    }

    private void start() {
        connect().put(name, ConnectorVariant.json(settings));
        connect().resume(name);
    }

    private void write() throws SQLException {
        written.add(outbox.insert(row()));
    }

    private static OutboxRow row() {
        return OutboxRow.of("order").key("1");
    }

    private String awaitFailure() {
        return FailedTask.awaitCause(connect(), name);
    }

    private void assertEachEventArrivesOnce() throws SQLException {
        write();
        topics.await(
                TOPIC,
                written.get(written.size() - 1),
                SOON,
                () -> String.valueOf(connect().status(name)));
        assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
    }

    private static String slots() throws SQLException {
        return outbox.text("SELECT string_agg(slot_name, ',') FROM pg_replication_slots");
    }
}
