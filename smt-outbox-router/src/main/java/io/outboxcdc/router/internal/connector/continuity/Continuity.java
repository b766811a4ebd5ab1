package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Decision.Abandoned;
import io.outboxcdc.router.internal.connector.continuity.Decision.CreateSlot;
import io.outboxcdc.router.internal.connector.continuity.Decision.Fail;
import io.outboxcdc.router.internal.connector.continuity.Decision.Resume;
import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.Decision.TrustSlot;
import io.outboxcdc.router.internal.connector.continuity.Decision.Wait;
import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.router.internal.connector.continuity.Situation.Forked;
import io.outboxcdc.router.internal.connector.continuity.Situation.Restored;
import io.outboxcdc.router.internal.connector.continuity.Situation.SameHistory;
import io.outboxcdc.router.internal.connector.continuity.Situation.SlotLeads;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/**
 * Decides where a starting task can read its slot without skipping an event. In doubt, it prefers a duplicate to a gap. {@link Resume}
 * delivers exactly what follows the stored offset. {@link StartAt} delivers all that follows an LSN, which can repeat events.
 * {@link TrustSlot} starts at a slot that <em>leads</em>, that is, has passed the offset, without evidence that nothing lies between.
 *
 * <p>Besides the offset, the slot's row in {@code outbox_slot}, its <em>registration</em>, is evidence. It has the position at which
 * the slot was registered, and can have a <em>receipt</em>: a task's record of how far it has delivered, and to which Kafka cluster.
 *
 * <p>Of a stored offset, {@code commit} is the LSN up to which all transactions were delivered, and {@code farthest} its highest LSN,
 * which can lie in a partly delivered transaction. Its <em>provenance</em> is the slot, timeline and settings that it was stored under.
 *
 * <p>It first rules out what needs no look at the slot's contents. Then {@link Situation#classify} reads them, which is the only I/O,
 * and the decision follows from that value. Only the task's thread calls this. It writes nothing.
 *
 * @param stored the stored offset; empty if Connect has none
 * @param deliveredUpTo no wholly delivered transaction ends after this LSN; {@link Long#MAX_VALUE} if that is unknown
 * @param slotMayLead whether the current settings let the slot lead
 * @param contents decodes the slot on demand, and only once; empty if the output plugin is not pgoutput
 */
record Continuity(
        String connector,
        String slotName,
        Map<String, ?> stored,
        long deliveredUpTo,
        ServerSnapshot server,
        KafkaEvidence kafka,
        boolean slotMayLead,
        Optional<SlotOutline> contents) {

    private static final long NO_OFFSET = 0;

    Decision decide() throws SQLException {
        if (server.slot().filter(Slot::lost).isPresent()) {
            return new Fail(TaskCode.SLOT_LOST, "is invalidated, so its undelivered events cannot be streamed");
        }
        Decision decision =
                server.slot().isEmpty() ? withoutSlot() : withSlot(server.slot().get());
        // During a failover the address can lead to a standby, whose WAL and slots are not final.
        if (server.standby() && decision instanceof Fail fail) {
            return new Wait(TaskCode.SERVER_READ_ONLY, "the server is a standby, where the slot " + fail.problem());
        }
        return decision;
    }

    /** The offset that a cleanly stopped task left in its receipt, if that can replace a missing one; otherwise empty. */
    Map<String, ?> offsetOfReceipt() {
        return server.slot()
                .flatMap(slot -> gapRule(slot.confirmed(), NO_OFFSET, /* mayLead= */ false)
                        .receipt()
                        .filter(receipt -> slot.confirmed() <= receipt.position()))
                .<Map<String, ?>>map(receipt -> ReceiptJson.of(receipt).offset())
                .orElse(Map.of());
    }

    /** Another offset against the same slot. How far its task has delivered is unknown. */
    Continuity withStored(Map<String, ?> offset) {
        return new Continuity(connector, slotName, offset, Long.MAX_VALUE, server, kafka, slotMayLead, contents);
    }

    /** The same offset against another slot. */
    Continuity onSlot(String name, ServerSnapshot its, SlotOutline outline) {
        return new Continuity(connector, name, stored, deliveredUpTo, its, kafka, slotMayLead, Optional.of(outline));
    }

    static Fail lostByKafka(TaskReason reason, String loss) {
        return Fail.gap(
                reason,
                "has delivered records that this Kafka cluster lacks: " + loss
                        + " (docs/how-to/recover-and-fail-over.md#recover-from-kafka-data-loss)");
    }

    private Decision withoutSlot() {
        return stored.isEmpty() && server.registration().isEmpty()
                ? new CreateSlot()
                : new Fail(
                        TaskCode.SLOT_MISSING,
                        "does not exist, and a new slot would skip the events written without one");
    }

    private Decision withSlot(Slot slot) throws SQLException {
        if (slot.active()) {
            return new Wait(TaskCode.SLOT_IN_USE, "the slot is active for another client");
        }
        if (new ConnectorOffset(stored).isOfAnotherSystem(server.history().systemId())) {
            return new Fail(
                    TaskCode.OFFSET_OF_ANOTHER_SERVER,
                    "is on system " + server.history().systemId()
                            + ", but the stored offset is from another PostgreSQL cluster");
        }
        StoredPosition offset = StoredPosition.of(stored).orElse(null);
        if (offset == null) {
            return withoutOffset(slot.confirmed());
        }
        if (server.standby() && offset.farthest() > server.history().end()) {
            return new Wait(
                    TaskCode.SERVER_READ_ONLY, "the server is a standby that has not replayed the stored offset yet");
        }
        if (isStartOfEmptyRecovery(offset) && slot.confirmed() < offset.commit()) {
            return Fail.gap(
                    TaskReason.SLOT_MISMATCH,
                    "is older than the slot that the last recovery created, so that recovery may have run on a copy of this server");
        }
        ConnectorOffset provenance = new ConnectorOffset(stored);
        Decision decision = withOffset(slot.confirmed(), offset, provenance);
        boolean ofOtherSlot = provenance.slotOtherThan(slotName).isPresent();
        return ofOtherSlot ? withOffsetOfOtherSlot(decision, slot.confirmed(), provenance) : decision;
    }

    /**
     * Whether the offset is the start of the slot that a recovery created, and that recovery listed no missing events. A list with
     * events needs no such check, because the task must find it in this database.
     */
    private boolean isStartOfEmptyRecovery(StoredPosition offset) {
        return offset.kind() == Kind.START
                && ListPosition.of(stored).filter(list -> list.events() == 0).isPresent();
    }

    private Decision withoutOffset(long slotLsn) {
        boolean tasksCanRecordPosition = server.recordable();
        boolean slotWasRead = server.decoded(); // the server's statistics count a transaction for it
        // If tasks cannot record their position, a slot that has moved was most likely read by an earlier task.
        boolean mayLead = (slotMayLead || !tasksCanRecordPosition) && slotWasRead;
        GapRule rule = gapRule(slotLsn, NO_OFFSET, mayLead);
        // Without an offset there is none to lead, so any result but a gap starts at the slot.
        return rule.result() == GapRule.Result.GAP ? gap(rule) : startAt(slotLsn, Optional.empty());
    }

    private Decision withOffset(long slotLsn, StoredPosition offset, ConnectorOffset provenance) throws SQLException {
        if (kafka.kafka() == GapRule.Kafka.LOST) {
            return lostByKafka(kafka.lossReason(), kafka.loss());
        }
        return decide(Situation.classify(offset, provenance, server, contents), slotLsn, offset, provenance);
    }

    private Decision decide(Situation situation, long slotLsn, StoredPosition offset, ConnectorOffset provenance) {
        if (situation instanceof SameHistory same) {
            return new Resume(same.lsn());
        }
        if (situation instanceof SlotLeads leads) {
            // The shared LSN is the offset's commit, unless this server's WAL forks or ends before that.
            boolean reachesOffset = leads.sharedLsn() == offset.commit();
            return whenSlotLeads(gapRule(slotLsn, leads.sharedLsn(), reachesOffset && mayLeadOffset(provenance)));
        }
        if (situation instanceof Forked forked) {
            long fork = forked.fork(); // where a failover left the offset's timeline
            // The server lacks no delivered event if the slot has exactly the transactions that the task had read,
            // and keepalives alone moved the offset past the fork.
            boolean lacksNoEvent = forked.matchesOffset() && deliveredUpTo <= fork && fork < offset.commit();
            Abandoned lost = new Abandoned(fork, Math.max(fork, offset.farthest()));
            return new StartAt(
                    forked.sharedLsn(), forked.commitMicros(), lacksNoEvent ? Optional.empty() : Optional.of(lost));
        }
        // In the last two situations, the slot does not contain the offset. After a restore, evidence shows that
        // all events before the slot were delivered. Situation.Unexplained has no such evidence.
        if (situation instanceof Restored) {
            return startAt(slotLsn, Optional.of(new Abandoned(slotLsn, offset.farthest())));
        }
        return Fail.gap(
                TaskReason.SLOT_MISMATCH,
                "does not contain the stored offset " + new Lsn(offset.commit())
                        + ", as after a restore, and nothing shows that the events before its position "
                        + new Lsn(slotLsn)
                        + " were delivered");
    }

    /** The settings, now or when the offset was stored, explain only why a slot leads its own offset, not another slot's. */
    private boolean mayLeadOffset(ConnectorOffset provenance) {
        return (slotMayLead || provenance.slotMayLead())
                && provenance.slotOtherThan(slotName).isEmpty();
    }

    /**
     * The lead is {@code COVERED} if a receipt shows delivery up to the slot's position. Otherwise it is {@code TRUSTED} if the
     * settings allow a lead, or else a {@code GAP}.
     */
    private Decision whenSlotLeads(GapRule rule) {
        return switch (rule.result()) {
            case COVERED -> startAt(rule.slot(), Optional.empty());
            case TRUSTED -> new TrustSlot(rule.slot());
            case GAP -> gap(rule);
        };
    }

    /**
     * Makes a start skip nothing, because the offset's slot may have begun later than this one or had another publication. This
     * slot's contents need not match the offset, so only a fork or a shorter WAL shows lost history. A gap remains a gap.
     */
    private Decision withOffsetOfOtherSlot(Decision decision, long slotLsn, ConnectorOffset provenance) {
        if (decision instanceof StartAt start) {
            boolean forked =
                    provenance.timeline().flatMap(server.history()::fork).isPresent();
            return startAt(
                    slotLsn,
                    start.abandoned()
                            .filter(range ->
                                    forked || range.to() > server.history().end()));
        }
        return decision instanceof Resume ? startAt(slotLsn, Optional.empty()) : decision;
    }

    private GapRule gapRule(long slotLsn, long offsetLsn, boolean mayLead) {
        return new GapRule(connector, slotLsn, offsetLsn, server.registration(), kafka.kafka(), mayLead);
    }

    private Decision startAt(long slotLsn, Optional<Abandoned> abandoned) {
        return new StartAt(slotLsn, server.nowMicros(), abandoned);
    }

    private Decision gap(GapRule rule) {
        if (rule.kafka() == GapRule.Kafka.LOST) {
            return lostByKafka(kafka.lossReason(), kafka.loss());
        }
        String other = rule.row()
                .flatMap(SlotRow::receipt)
                .map(Receipt::connector)
                .filter(name -> !name.equals(connector))
                .map(name -> ", and its last reader was connector " + name)
                .orElse("");
        return Fail.gap(
                TaskReason.SLOT_MISMATCH,
                "is at " + new Lsn(rule.slot()) + ", but delivery is established only up to "
                        + new Lsn(rule.established()) + other);
    }
}
