package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Decision.Abandoned;
import io.outboxcdc.router.internal.connector.continuity.Decision.CreateSlot;
import io.outboxcdc.router.internal.connector.continuity.Decision.Fail;
import io.outboxcdc.router.internal.connector.continuity.Decision.Resume;
import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.Decision.TrustSlot;
import io.outboxcdc.router.internal.connector.continuity.Decision.Wait;
import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.postgresql.replication.LogSequenceNumber;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/**
 * Decides where reading skips no event. An LSN means something only within one server history, so the offset is used only as far
 * as the server confirms it. In doubt a duplicate is better than a gap. Changes nothing.
 *
 * @param stored empty if Connect has no offset
 * @param deliveredUpTo see {@link DeliveredExtent#upTo}
 * @param slotMayLead whether the settings let the slot pass the offset
 * @param contents empty if the output plugin is not pgoutput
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

    /** The offset that a cleanly stopped task left in its receipt, if that can replace the one that Connect lacks; otherwise empty. */
    Map<String, ?> offsetOfReceipt() {
        return server.slot()
                .filter(slot -> stored.isEmpty())
                .flatMap(slot -> rule(slot.confirmed(), 0, false)
                        .receipt()
                        .filter(receipt -> slot.confirmed() <= receipt.position()))
                .<Map<String, ?>>map(receipt -> ReceiptJson.of(receipt).offset())
                .orElse(Map.of());
    }

    Continuity with(Map<String, ?> offset) {
        return new Continuity(connector, slotName, offset, Long.MAX_VALUE, server, kafka, slotMayLead, contents);
    }

    /** The same offset against another slot. */
    Continuity onSlot(String name, ServerSnapshot its, SlotOutline outline) {
        return new Continuity(connector, name, stored, deliveredUpTo, its, kafka, slotMayLead, Optional.of(outline));
    }

    static Fail lostByKafka(String loss) {
        return new Fail(
                TaskCode.OFFSET_GAP,
                "has delivered records that this Kafka cluster lacks: " + loss
                        + " (docs/how-to/recover-from-kafka-data-loss.md)");
    }

    static String text(long lsn) {
        return LogSequenceNumber.valueOf(lsn).asString();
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
        OffsetLabels labels = new OffsetLabels(stored);
        if (labels.isOfAnotherSystem(server)) {
            return new Fail(
                    TaskCode.OFFSET_OF_ANOTHER_SERVER,
                    "is on system " + server.systemId() + ", but the stored offset is from another PostgreSQL cluster");
        }
        Optional<StoredPosition> offset = StoredPosition.of(stored);
        if (offset.isEmpty()) {
            return withoutOffset(slot.confirmed());
        }
        if (server.standby() && offset.get().farthest() > server.end()) {
            return new Wait(
                    TaskCode.SERVER_READ_ONLY, "the server is a standby that has not replayed the stored offset yet");
        }
        if (startsEmptyList(offset.get()) && slot.confirmed() < offset.get().commit()) {
            return new Fail(
                    TaskCode.OFFSET_GAP,
                    "is older than the slot that the last recovery created, so that recovery may have run on a copy of this server");
        }
        Decision decision = withOffset(slot.confirmed(), offset.get(), labels.fork(server));
        return labels.slotOtherThan(slotName).isPresent()
                ? withoutSkipping(
                        decision, slot.confirmed(), labels.fork(server).isPresent())
                : decision;
    }

    /**
     * The decision for an offset of another slot, which may have begun later than this one or had another publication. A gap
     * remains a gap. Only a fork shows lost history, because this slot's contents cannot be expected to match the offset.
     */
    private Decision withoutSkipping(Decision decision, long slot, boolean forked) {
        if (decision instanceof StartAt start) {
            return startAt(slot, start.abandoned().filter(range -> forked || range.to() > server.end()));
        }
        return decision instanceof Resume ? startAt(slot, Optional.empty()) : decision;
    }

    /** Such an offset is the start of a recovery's new slot. A list with events must also be found in this database. */
    private boolean startsEmptyList(StoredPosition offset) {
        return offset.kind() == Kind.START
                && ListPosition.of(stored).filter(list -> list.events() == 0).isPresent();
    }

    private Decision withoutOffset(long slot) {
        // If tasks cannot record their position, a slot that has moved was most likely read by an earlier task.
        GapRule rule = rule(slot, 0, (slotMayLead || !server.recordable()) && server.decoded());
        return rule.result() == GapRule.Result.GAP ? gap(rule) : startAt(slot, Optional.empty());
    }

    private Decision withOffset(long slot, StoredPosition offset, Optional<Long> fork) throws SQLException {
        long shared = Math.min(offset.commit(), fork.orElse(server.end()));
        GapRule rule = rule(slot, shared, shared == offset.commit() && mayLeadOffset());
        if (rule.kafka() == GapRule.Kafka.LOST) {
            return gap(rule);
        }
        SkippedRange skipped = new SkippedRange(contents.orElse(upTo -> Optional.empty()), offset, slot, shared);
        if (slot > shared) {
            return skipped.precedesOffsetTransaction(server.end()) ? new Resume(slot) : slotAhead(rule);
        }
        // If the offset is inside a transaction, its commit may have followed the timeline switch, and so be missing on
        // this server.
        boolean mayBeAbandoned = fork.isPresent() && offset.kind() == Kind.IN_TRANSACTION;
        boolean matches = matches(skipped, offset, slot, fork.isPresent());
        if (shared == offset.commit()
                && ((matches && !mayBeAbandoned) || skipped.precedesOffsetTransaction(server.end()))) {
            return new Resume(shared);
        }
        // Timeline ids are reused after a restore, so trust the position of the timeline switch only if the commit
        // times agree with it.
        if (fork.isPresent() && !skipped.hasLaterCommit() && (shared < offset.commit() || matches)) {
            Abandoned abandoned = new Abandoned(fork.get(), Math.max(fork.get(), offset.farthest()));
            boolean onlyKeepalives = matches && deliveredUpTo <= fork.get() && fork.get() < offset.commit();
            return new StartAt(
                    shared, skipped.latestCommitMicros(), onlyKeepalives ? Optional.empty() : Optional.of(abandoned));
        }
        if (skipped.beginsBeforeOffset()
                || server.registration().filter(known -> known.wasReadTo(slot)).isPresent()) {
            return startAt(slot, Optional.of(new Abandoned(slot, offset.farthest())));
        }
        return new Fail(
                TaskCode.OFFSET_GAP,
                "does not contain the stored offset " + text(offset.commit())
                        + ", as after a restore, and nothing shows that the events before its position " + text(slot)
                        + " were delivered");
    }

    /** The settings explain only why a slot has passed its own offset, not why another slot begins later. */
    private boolean mayLeadOffset() {
        OffsetLabels labels = new OffsetLabels(stored);
        return (slotMayLead || labels.slotMayLead())
                && labels.slotOtherThan(slotName).isEmpty();
    }

    /** Whether the slot's contents up to the offset are what the task read before it stored that offset. */
    private boolean matches(SkippedRange skipped, StoredPosition offset, long slot, boolean forked) {
        if (offset.kind() == Kind.START || contents.isEmpty()) {
            return !skipped.hasLaterCommit();
        }
        if (offset.quiet().isEmpty()) {
            return skipped.endsAtOffset();
        }
        // The task has not chosen the position of a promoted standby's copy, or of a slot that its driver confirms.
        StoredPosition.Quiet quiet = offset.quiet().get();
        boolean sameSlot = forked || new OffsetLabels(stored).slotMayLead() || quiet.explains(slot);
        return sameSlot && skipped.endsQuietly(quiet);
    }

    private Decision slotAhead(GapRule rule) {
        return switch (rule.result()) {
            case COVERED -> startAt(rule.slot(), Optional.empty());
            case TRUSTED -> new TrustSlot(rule.slot());
            case GAP -> gap(rule);
        };
    }

    private GapRule rule(long slot, long offset, boolean mayLead) {
        return new GapRule(connector, slot, offset, server.registration(), kafka.kafka(), mayLead);
    }

    private Decision startAt(long slot, Optional<Abandoned> abandoned) {
        return new StartAt(slot, server.nowMicros(), abandoned);
    }

    private Decision gap(GapRule rule) {
        if (rule.kafka() == GapRule.Kafka.LOST) {
            return lostByKafka(kafka.loss());
        }
        String other = rule.row()
                .flatMap(SlotRow::receipt)
                .map(Receipt::connector)
                .filter(name -> !name.equals(connector))
                .map(name -> ", and its last reader was connector " + name)
                .orElse("");
        return new Fail(
                TaskCode.OFFSET_GAP,
                "is at " + text(rule.slot()) + ", but delivery is established only up to " + text(rule.established())
                        + other);
    }
}
