package io.outboxcdc.it.containers;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Topics;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

import static io.outboxcdc.it.containers.ComposeStack.RECOVERY;
import static io.outboxcdc.it.containers.ComposeStack.UP;
import static io.outboxcdc.it.containers.ComposeStack.eventually;
import static io.outboxcdc.it.containers.ComposeStack.shown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** No event is lost when a container of the Compose stack is killed or restarted, or its slot is dropped. */
@Tag("docker")
class ComposeFaultsIT {

    private static ComposeStack stack;

    @BeforeAll
    static void start() throws Exception {
        stack = new ComposeStack();
        stack.run(UP);
    }

    @AfterAll
    static void endAndLeaveNothing() throws Exception {
        stack.close();
    }

    /** After "down", the setup services run again while the slot is still missing. */
    @ParameterizedTest
    @ValueSource(strings = {"docker compose start connect", "docker compose down; " + UP})
    void aDroppedSlotIsRecoveredWithEveryEventInOrder(String resume) throws Exception {
        String type = "missed" + resume.length();
        String topic = "outbox.event." + type;
        OutboxTable outbox = new OutboxTable(stack.database());
        List<UUID> written =
                new ArrayList<>(List.of(outbox.insert(OutboxRow.of(type).key("7"))));
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await(topic, written.get(0), RECOVERY);
        }
        stack.run("docker compose stop connect");
        eventually(() -> stack.sql("SELECT pg_drop_replication_slot('outbox')"));
        for (int count = 0; count < 50; count++) {
            written.add(outbox.insert(OutboxRow.of(type).key("7")));
        }

        stack.run(resume);
        UUID last = outbox.insert(OutboxRow.of(type).key("7"));
        written.add(last);

        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await(topic, last, RECOVERY);
            assertThat(topics.idsOf(topic)).isEqualTo(written);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "kafka", "connect", "monitor", "prometheus", "alertmanager"})
    void aKilledComponentIsRestartedAndNothingIsLost(String part) throws Exception {
        String before = stack.state(part);

        whileEventsAreWritten(() -> {
            stack.kill(part);
            eventually(() -> assertThat(stack.state(part)).isNotEqualTo(before).contains(" healthy"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker compose restart connect", "docker compose restart"})
    void aRestartLosesNothing(String restart) throws Exception {
        whileEventsAreWritten(() -> stack.run(restart));
    }

    /** The command that the page shows compares all rows with all records, so those of the tests before count too. */
    private static void whileEventsAreWritten(ThrowingRunnable fault) throws Exception {
        OutboxTable outbox = new OutboxTable(stack.database());
        AtomicBoolean goOn = new AtomicBoolean(true);
        Thread writer = new Thread(() -> {
            for (int count = 0; goOn.get(); count++) {
                try {
                    outbox.insert(OutboxRow.of("shipment").key(Integer.toString(count % 7)));
                } catch (SQLException e) {
                    // The database is down, or was when it committed: what counts is what it has in the end.
                }
            }
        });
        writer.start();
        try {
            fault.run();
        } catch (Throwable e) {
            throw new AssertionError(stack.lastWords(), e);
        } finally {
            goOn.set(false);
            writer.join();
        }

        UUID last = insertWhenItIsUp(outbox);
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            // A client gives up after a minute, and on a busy machine the broker takes longer to start.
            eventually(topics::names);
            topics.await("outbox.event.shipment", last, RECOVERY);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(stack.lastWords(), e);
        }
        assertThat(stack.run(shown("docker compose exec -T monitor outboxctl verify")))
                .contains("Clean:");
    }

    private static UUID insertWhenItIsUp(OutboxTable outbox) {
        return await().atMost(RECOVERY)
                .ignoreExceptions()
                .until(() -> outbox.insert(OutboxRow.of("shipment")), id -> true);
    }
}
