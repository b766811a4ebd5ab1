package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects all reasons to refuse a slot operation, each with its fix. */
public final class SlotPreconditions {

    public static final String SNAPSHOT =
            "without an offset the connector takes a snapshot, which duplicates or skips replayed events."
                    + " Use outboxctl slot recover instead, which sets snapshot.mode=no_data.";

    /** The advice for when something else has undone a stop or a resume. */
    public static final String RECONCILIATION =
            "The Strimzi operator restores spec.state: running or spec.state: stopped at every reconciliation."
                    + " If it manages the connector, annotate the KafkaConnector with strimzi.io/pause-reconciliation=true for the duration of a recovery.";

    private final String name;
    private final SlotContext context;
    private final List<String> problems = new ArrayList<>();

    private SlotPreconditions(String name, SlotContext context) {
        this.name = name;
        this.context = context;
    }

    /** Empty if the operation may be applied. */
    public static List<String> problems(String name, SlotContext context, SlotOperation operation, Loss loss) {
        List<String> problems = new ArrayList<>(ofTarget(name, context, operation, loss));
        if (context.slot().map(ReplicationSlot::logical).orElse(true)) {
            offsetAhead(context).ifPresent(problems::add);
            problems.addAll(unlessIdle(name, context));
            if (operation instanceof SlotOperation.Recreate) {
                context.delivered()
                        .ifPresent(offset ->
                                problems.add(staleOffset(context, offset, "which is invalid for a new slot")));
            }
        }
        return problems;
    }

    /** The problems that {@code slot recover} does not solve by stopping the connector and deleting its offsets. */
    public static List<String> beforeRecovery(String name, SlotContext context) {
        return ofTarget(name, context, new SlotOperation.Recreate(Optional.empty()), Loss.NONE);
    }

    /** Empty if the connector is stopped and no client holds the slot. */
    public static List<String> unlessIdle(String name, SlotContext context) {
        List<String> problems = new ArrayList<>();
        context.connector()
                .filter(reader -> !reader.reported().hasStopped())
                .ifPresent(reader -> problems.add("connector " + reader.name() + " is "
                        + reader.reported().connector() + " with "
                        + reader.reported().tasks().size() + " task(s). " + howToStop(reader)));
        context.slot()
                .flatMap(ReplicationSlot::activePid)
                .ifPresent(pid -> problems.add("slot " + name + " is in use by process " + pid
                        + ". Stop that client. A dead client is disconnected after wal_sender_timeout."));
        return problems;
    }

    private static List<String> ofTarget(String name, SlotContext context, SlotOperation operation, Loss loss) {
        if (context.slot().filter(slot -> !slot.logical()).isPresent()) {
            return List.of(
                    "slot " + name
                            + " is a physical slot, which belongs to a standby. Start the standby. If it is gone for good, see docs/how-to/react-to-a-slot-alert.md#why-wal-piles-up.");
        }
        SlotPreconditions guards = new SlotPreconditions(name, context);
        guards.server();
        context.connector().ifPresent(guards::reader);
        guards.slot(operation);
        if (operation instanceof SlotOperation.Advance advance) {
            guards.advance(advance.to());
            if (!loss.isNone() && context.server().registered().isPresent()) {
                guards.registry();
            }
        }
        if (operation instanceof SlotOperation.Recreate recreate) {
            guards.recreate(recreate);
            guards.registry();
        }
        return List.copyOf(guards.problems);
    }

    public static String howToStop(ConnectorFacts reader) {
        return "Stop it with outboxctl stop" + CommandHints.option("--connector", reader.name()) + ". "
                + RECONCILIATION;
    }

    private void server() {
        if (context.server().standby()) {
            problems.add("the server is a standby, and its slots are copies. Connect to the primary.");
        }
    }

    private void reader(ConnectorFacts reader) {
        String read = reader.pipeline().slotAsWritten();
        if (!read.equals(name)) {
            problems.add(
                    "connector " + reader.name() + " reads slot " + read + ", not " + name + ". Check --connector.");
        }
        String database = context.server().database();
        Optional.ofNullable(reader.config().get("database.dbname"))
                .filter(named -> !named.contains("${") && !named.equals(database))
                .ifPresent(named -> problems.add("connector " + reader.name() + " reads database " + named + ", not "
                        + database + ". Check --connector and --jdbc-url."));
    }

    private static Optional<String> offsetAhead(SlotContext context) {
        return context.connector()
                .flatMap(reader -> context.delivered()
                        .filter(offset -> offset.isAfter(context.server().end()))
                        .map(offset -> "connector " + reader.name() + " has stored offset " + offset
                                + ", and the WAL of this server ends at "
                                + context.server().end()
                                + ": it reads another server, or this one was restored. After a restore, run outboxctl slot recover, or delete the offset with "
                                + CommandHints.deleteOffset(reader.name())));
    }

    private void slot(SlotOperation operation) {
        Optional<ReplicationSlot> found = context.slot();
        if (found.isEmpty()) {
            if (!(operation instanceof SlotOperation.Recreate)) {
                problems.add(
                        "there is no slot " + name + " on this server. SELECT * FROM pg_replication_slots shows all.");
            }
            return;
        }
        ReplicationSlot slot = found.get();
        if (!slot.database().equals(context.server().database())) {
            problems.add("slot " + name + " belongs to database " + slot.database() + ", not to "
                    + context.server().database() + ". Connect to that one.");
        }

        if (slot.synced()) {
            problems.add("slot " + name + " is synchronized from the primary. Run the command there.");
        }
    }

    private void advance(Lsn to) {
        Optional<ReplicationSlot> slot = context.slot();
        if (slot.isEmpty()) {
            return;
        }
        if (slot.get().lost()) {
            problems.add("slot " + name + " is lost and cannot be moved. Run outboxctl slot recover.");
            return;
        }
        Lsn confirmed = slot.get().confirmed().orElse(to);
        if (to.equals(confirmed)) {
            problems.add("slot " + name + " is at " + to + " already: there is nothing to do.");
        } else if (!to.isAfter(confirmed)) {
            problems.add(
                    "slot " + name + " has confirmed " + confirmed + " already, and cannot go back to " + to + ".");
        }
        if (to.isAfter(context.server().end())) {
            problems.add(
                    "the WAL ends at " + context.server().end() + ", before " + to + ". Choose an earlier position.");
        }
        context.delivered()
                .filter(to::isAfter)
                .ifPresent(offset -> problems.add(staleOffset(context, offset, "which is before the target")));
    }

    private void recreate(SlotOperation.Recreate operation) {
        if (!context.server().prepared().isEmpty()) {
            problems.add("these prepared transactions would block the creation of a slot: "
                    + String.join(", ", context.server().prepared())
                    + ". Ask their transaction manager whether each needs COMMIT PREPARED or ROLLBACK PREPARED.");
        }
        if (operation.replaySince().isPresent() && context.publication().isEmpty()) {
            problems.add("the publication of slot " + name + " is unknown. Pass --connect-url.");
        }
    }

    /**
     * Checks that the login may update the slot registry. Without the registry update, retention would treat skipped events as
     * delivered.
     */
    private void registry() {
        if (!context.server().mayRegister()) {
            problems.add(
                    "this role cannot update the slot registry (outbox_slot), which protects undelivered rows from retention. Log in"
                            + " as a member of the outbox's owner role with REPLICATION, or as a superuser.");
        }
    }

    /**
     * The refusal for an offset that the slot would pass. A connector whose slot is past its offset fails or silently skips
     * events.
     */
    private static String staleOffset(SlotContext context, Lsn offset, String why) {
        String connector = context.connector().map(ConnectorFacts::name).orElse("");
        return "Kafka Connect stores offset " + offset + " for connector " + connector + ", " + why
                + ": at its next start the connector would fail or silently skip events. Delete it with "
                + CommandHints.deleteOffset(connector);
    }
}
