package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.operations.slot.SlotContext.Reader;
import io.outboxcdc.operations.slot.SlotContext.Slot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Why a deed is refused. All reasons at once; each says what was found and what to do. */
public final class SlotPreconditions {

    public static final String SNAPSHOT =
            "without an offset the connector takes a snapshot, which duplicates or skips replayed events."
                    + " Set snapshot.mode=no_data first.";

    private final String name;
    private final SlotContext situation;
    private final List<String> problems = new ArrayList<>();

    private SlotPreconditions(String name, SlotContext situation) {
        this.name = name;
        this.situation = situation;
    }

    /** The problems of a deed to the slot {@code name}; none when it may be done. */
    public static List<String> problems(String name, SlotContext situation, SlotOperation deed, Loss loss) {
        List<String> problems = new ArrayList<>(ofTarget(name, situation, deed, loss));
        if (situation.slot().map(Slot::logical).orElse(true)) {
            offsetAhead(situation).ifPresent(problems::add);
            problems.addAll(unlessIdle(name, situation));
            if (deed instanceof SlotOperation.Recreate) {
                situation
                        .delivered()
                        .ifPresent(offset ->
                                problems.add(staleOffset(situation, offset, "which is invalid for a new slot")));
            }
        }
        return problems;
    }

    /** The problems that {@code slot recover} does not solve by stopping the connector and deleting its offsets. */
    static List<String> beforeRecovery(String name, SlotContext situation) {
        return ofTarget(name, situation, new SlotOperation.Recreate(Optional.empty()), Loss.NONE);
    }

    /** Empty if the connector is stopped and no client holds the slot. */
    static List<String> unlessIdle(String name, SlotContext situation) {
        List<String> problems = new ArrayList<>();
        situation
                .reader()
                .filter(reader -> !reader.isStopped())
                .ifPresent(reader -> problems.add("connector " + reader.name() + " is " + reader.state() + " with "
                        + reader.tasks() + " task(s). " + howToStop(reader)));
        situation
                .slot()
                .flatMap(Slot::reader)
                .ifPresent(pid -> problems.add("slot " + name + " is in use by process " + pid
                        + ". Stop that client. A dead client is disconnected after wal_sender_timeout, or by SELECT"
                        + " pg_terminate_backend(" + pid + ")."));
        return problems;
    }

    private static List<String> ofTarget(String name, SlotContext situation, SlotOperation deed, Loss loss) {
        if (situation.slot().filter(slot -> !slot.logical()).isPresent()) {
            return List.of("slot " + name
                    + " is a physical slot, which belongs to a standby. Start the standby, or if it is gone for good: SELECT pg_drop_replication_slot('"
                    + name + "')");
        }
        SlotPreconditions guards = new SlotPreconditions(name, situation);
        guards.server();
        situation.reader().ifPresent(guards::reader);
        guards.slot(deed);
        if (deed instanceof SlotOperation.Advance advance) {
            guards.advance(advance.to());
            if (!loss.isNone() && situation.server().registered().isPresent()) {
                guards.registry();
            }
        }
        if (deed instanceof SlotOperation.Recreate recreate) {
            guards.recreate(recreate);
            guards.registry();
        }
        return List.copyOf(guards.problems);
    }

    static String howToStop(Reader reader) {
        return "Stop it with PUT /connectors/" + reader.name()
                + "/stop. Strimzi undoes that: set spec.state: stopped on the KafkaConnector instead.";
    }

    private void server() {
        if (situation.server().standby()) {
            problems.add("the server is a standby, and its slots are copies. Connect to the primary.");
        }
    }

    private void reader(Reader reader) {
        if (!reader.slot().equals(name)) {
            problems.add("connector " + reader.name() + " reads slot " + reader.slot() + ", not " + name
                    + ". Check --connector.");
        }
        String database = situation.server().database();
        reader.database()
                .filter(named -> !named.equals(database))
                .ifPresent(named -> problems.add("connector " + reader.name() + " reads database " + named + ", not "
                        + database + ". Check --connector and --jdbc-url."));
    }

    private static Optional<String> offsetAhead(SlotContext situation) {
        return situation
                .reader()
                .flatMap(reader -> reader.delivered()
                        .filter(offset -> offset.isAfter(situation.server().end()))
                        .map(offset -> "connector " + reader.name() + " has stored offset " + offset
                                + ", and the WAL of this server ends at "
                                + situation.server().end()
                                + ": it reads another server, or this one was restored. After a restore, run outboxctl slot recover, or delete the offset: DELETE"
                                + " /connectors/" + reader.name() + "/offsets"));
    }

    private void slot(SlotOperation deed) {
        Optional<Slot> found = situation.slot();
        if (found.isEmpty()) {
            if (!(deed instanceof SlotOperation.Recreate)) {
                problems.add(
                        "there is no slot " + name + " on this server. SELECT * FROM pg_replication_slots shows all.");
            }
            return;
        }
        Slot slot = found.get();
        if (!slot.database().equals(situation.server().database())) {
            problems.add("slot " + name + " belongs to database " + slot.database() + ", not to "
                    + situation.server().database() + ". Connect to that one.");
        }

        if (slot.copy()) {
            problems.add("slot " + name + " is synchronized from the primary. Run the command there.");
        }
    }

    private void advance(Lsn to) {
        Optional<Slot> slot = situation.slot();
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
        if (to.isAfter(situation.server().end())) {
            problems.add(
                    "the WAL ends at " + situation.server().end() + ", before " + to + ". Choose an earlier position.");
        }
        situation
                .delivered()
                .filter(to::isAfter)
                .ifPresent(offset -> problems.add(staleOffset(situation, offset, "which is before the target")));
    }

    private void recreate(SlotOperation.Recreate deed) {
        if (!situation.server().prepared().isEmpty()) {
            problems.add("these prepared transactions would block the creation of a slot: "
                    + String.join(", ", situation.server().prepared())
                    + ". End each in its database: COMMIT PREPARED or ROLLBACK PREPARED.");
        }
        if (deed.sendAgainSince().isPresent() && situation.publication().isEmpty()) {
            problems.add("the publication of slot " + name + " is unknown. Pass --connect-url.");
        }
    }

    /** Upkeep would take the events that are to be sent again for delivered ones. */
    private void registry() {
        if (!situation.server().mayRegister()) {
            problems.add(
                    "this role cannot update the slot registry (outbox_slot), which protects undelivered rows from retention. Log in"
                            + " as a member of the outbox's owner role with REPLICATION, or as a superuser.");
        }
    }

    /** A connector that finds its slot beyond its offset fails, or skips in silence: both were seen. */
    private static String staleOffset(SlotContext situation, Lsn offset, String why) {
        String connector = situation.reader().map(Reader::name).orElse("");
        return "Kafka Connect stores offset " + offset + " for connector " + connector + ", " + why
                + ": at its next start the connector would fail or silently skip events. Delete it while the connector is"
                + " stopped: DELETE /connectors/" + connector + "/offsets";
    }
}
