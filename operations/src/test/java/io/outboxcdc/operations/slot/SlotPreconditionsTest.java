package io.outboxcdc.operations.slot;

import io.outboxcdc.operations.slot.SlotContext.Server;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** The checks before a slot is advanced or recreated, such as that the offset belongs to this slot and server. */
class SlotPreconditionsTest {

    private static final Lsn CONFIRMED = new Lsn(100);
    private static final Lsn OFFSET = new Lsn(200);
    private static final Lsn END = new Lsn(300);

    @Test
    void aStoppedConnectorOfTheSlotMayBeFollowed() {
        assertThat(problems("shop", OFFSET)).isEmpty();
    }

    @Test
    void anOffsetForAnotherDatabaseIsIgnored() {
        assertThat(problems("billing", OFFSET)).singleElement().asString().contains("reads database billing, not shop");
    }

    @Test
    void anOffsetBeyondTheWalIsOfAnotherServer() {
        assertThat(problems("shop", new Lsn(301))).singleElement().asString().contains("it reads another server");
    }

    /** Retention would otherwise delete the skipped events before they can be replayed. */
    @Test
    void acceptingALossRequiresThePrivilegeToSuspendRetention() {
        Loss loss = new Loss(1, Optional.empty(), "nobody has counted them");

        assertThat(problems(server(false), "shop", OFFSET, loss))
                .singleElement()
                .asString()
                .contains("cannot update the slot registry");
        assertThat(problems(server(true), "shop", OFFSET, loss)).isEmpty();
        assertThat(problems(server(false), "shop", OFFSET, Loss.NONE)).isEmpty();
    }

    /** Creating the new slot would hang after the old one has been dropped. */
    @Test
    void aForgottenPreparedTransactionIsNamedBeforeASlotIsRecreated() {
        SlotContext found = new SlotContext(server(true, List.of("transfer-7")), Optional.empty(), Optional.empty());

        assertThat(SlotPreconditions.problems("outbox", found, new SlotOperation.Recreate(Optional.empty()), Loss.NONE))
                .singleElement()
                .asString()
                .contains("transfer-7", "ROLLBACK PREPARED");
        assertThat(SlotPreconditions.problems(
                        "outbox",
                        new SlotContext(server(true), Optional.empty(), Optional.empty()),
                        new SlotOperation.Recreate(Optional.empty()),
                        Loss.NONE))
                .isEmpty();
    }

    private static Server server(boolean mayRegister) {
        return server(mayRegister, List.of());
    }

    private static Server server(boolean mayRegister, List<String> prepared) {
        return new Server(
                "7",
                "shop",
                false,
                END,
                1,
                mayRegister,
                prepared,
                Optional.of(new SlotRegistration(
                        new SlotRow(
                                "outbox",
                                CONFIRMED.position(),
                                Instant.EPOCH,
                                false,
                                0,
                                false,
                                false,
                                Optional.empty()),
                        false)));
    }

    private static List<String> problems(String database, Lsn offset) {
        return problems(server(true), database, offset, Loss.NONE);
    }

    private static List<String> problems(Server server, String database, Lsn offset, Loss loss) {
        Optional<Lsn> stored = Optional.of(offset);
        ConnectorFacts reader = new ConnectorFacts(
                "outbox",
                "",
                new ReportedState("outbox", RunState.STOPPED, "", List.of()),
                Map.of("slot.name", "outbox", "database.dbname", database, "publication.name", "outbox"),
                Reading.known(Optional.of(new ConnectorOffset(Map.of(
                        "lsn_commit",
                        stored.orElseThrow().position(),
                        "lsn_proc",
                        stored.orElseThrow().position(),
                        "lsn",
                        stored.orElseThrow().position())))));
        ReplicationSlot slot = new ReplicationSlot(
                "pgoutput",
                "shop",
                Optional.empty(),
                "",
                false,
                false,
                false,
                Optional.empty(),
                Optional.of(CONFIRMED));
        return SlotPreconditions.problems(
                "outbox",
                new SlotContext(server, Optional.of(slot), Optional.of(reader)),
                new SlotOperation.Advance(OFFSET),
                loss);
    }
}
