package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One sample of a server.
 *
 * @param timeline OIDs are stable within one
 * @param promotion empty on the first timeline
 * @param head the end of the written WAL
 * @param checkpoint just after a start, the end of the recovered WAL
 * @param slots this database's logical slots by name, which is also the key of the other maps
 * @param allSlots also the physical slots, and those of other databases
 * @param holders largest first
 * @param writers oldest first
 * @param relay empty without a polling relay
 */
public record ServerFacts(
        int majorVersion,
        String systemIdentifier,
        Instant started,
        int timeline,
        Optional<Promotion> promotion,
        boolean inRecovery,
        Lsn head,
        Lsn flushed,
        Lsn checkpoint,
        ServerSettings settings,
        Wal wal,
        Map<String, SlotFacts> slots,
        Map<String, SlotFacts> allSlots,
        List<Holder> holders,
        List<OpenWriter> writers,
        List<StandbySlot> standbySlots,
        List<Standby> standbys,
        Map<String, PublicationFacts> publications,
        Map<String, OutboxFacts> outboxes,
        Map<String, SlotRegistration> registered,
        Map<String, AuditFacts> audits,
        Optional<Reading<RelayFacts>> relay,
        SlotHarms harms) {

    /** The WAL on disk. The sizes of its volume are empty if unknown. */
    public record Wal(
            long bytes,
            long readyToArchive,
            boolean archiverFailing,
            OptionalLong diskFree,
            OptionalLong diskTotal,
            WalCleanup cleanup) {}

    /**
     * A slot, the archiver or a late checkpoint that retains WAL.
     *
     * @param active whether the slot has a client, or the last archive attempt succeeded
     * @param confirmedBytes confirmed, but retained for an open transaction
     * @param fileAgeSeconds since its oldest file was last written; 0 if unknown
     */
    public record Holder(
            String name, Kind kind, boolean active, long retainedBytes, long confirmedBytes, double fileAgeSeconds) {

        public enum Kind {
            LOGICAL_SLOT("logical slot"),
            PHYSICAL_SLOT("physical slot"),
            ARCHIVER("the archiver"),
            CHECKPOINT("the last checkpoint");

            private final String words;

            Kind(String words) {
                this.words = words;
            }
        }

        public static Holder of(SlotFacts slot, Lsn head, double fileAgeSeconds) {
            return new Holder(
                    slot.name(),
                    slot.slot().logical() ? Kind.LOGICAL_SLOT : Kind.PHYSICAL_SLOT,
                    slot.active(),
                    slot.retainedBytes(head),
                    slot.heldBeforeConfirmBytes(),
                    fileAgeSeconds);
        }

        public boolean isSlot() {
            return kind == Kind.LOGICAL_SLOT || kind == Kind.PHYSICAL_SLOT;
        }

        /** Unique on its server, and the same in every sample. */
        public String key() {
            return kind + "/" + name;
        }

        /** Such as "logical slot outbox (1.5 GB, inactive)". */
        public String describe() {
            return (kind.words + " " + name).strip() + " (" + Words.bytes(retainedBytes)
                    + (active ? "" : kind == Kind.ARCHIVER ? ", failing" : ", inactive") + ")";
        }
    }

    /** A slot named in {@code synchronized_standby_slots} (PostgreSQL 17). */
    public record StandbySlot(String name, boolean present, boolean active) {}

    /** A standby's address without credentials, and the slots that would survive its promotion. */
    public record Standby(String address, Reading<Set<String>> ready) {}

    /** An outbox needs a logical slot of its own database. Any other slot can be anywhere on the server. */
    public Optional<SlotFacts> slot(ExpectedSlot expected) {
        return Optional.ofNullable((expected.servesOutbox() ? slots : allSlots).get(expected.slot()));
    }

    public ServerFacts with(List<Standby> all) {
        return with(all, publications);
    }

    public ServerFacts with(Map<String, PublicationFacts> read) {
        return with(standbys, read);
    }

    private ServerFacts with(List<Standby> all, Map<String, PublicationFacts> read) {
        return new ServerFacts(
                majorVersion,
                systemIdentifier,
                started,
                timeline,
                promotion,
                inRecovery,
                head,
                flushed,
                checkpoint,
                settings,
                wal,
                slots,
                allSlots,
                holders,
                writers,
                standbySlots,
                all,
                read,
                outboxes,
                registered,
                audits,
                relay,
                harms);
    }

    /** Whether invalidating slots would free space. A failing archiver retains WAL regardless, and only a checkpoint removes it. */
    boolean isHeldBySlots() {
        boolean slotHoldsMost = holders.stream().findFirst().map(Holder::isSlot).orElse(true);
        boolean archiverFails = holders.stream()
                .anyMatch(holder ->
                        holder.kind() == Holder.Kind.ARCHIVER && !holder.active() && holder.retainedBytes() > 0);
        boolean checkpointsFail = wal.cleanup().checkpointBlocked()
                || holders.stream().anyMatch(holder -> holder.kind() == Holder.Kind.CHECKPOINT);
        return slotHoldsMost && !archiverFails && !checkpointsFail;
    }

    /** The fraction of the WAL volume that is free or recyclable; 1 if unknown. */
    public double roomRatio() {
        if (wal.diskFree().isEmpty() || wal.diskTotal().orElse(0) == 0) {
            return 1;
        }
        // The server recycles at most max_wal_size. More WAL than that is in use, even if no known holder explains it.
        long recyclable = Math.max(0, Math.min(wal.bytes() - heldBytes(), settings.maxWalBytes()));
        double room =
                wal.bytes() > wal.diskTotal().getAsLong() ? 0 : wal.diskFree().getAsLong() + recyclable;
        return Math.min(1, room / wal.diskTotal().getAsLong());
    }

    public List<Problem> tableFindings(String slot) {
        return Optional.ofNullable(outboxes.get(slot))
                .map(OutboxFacts::findings)
                .orElse(List.of());
    }

    /** Empty for a physical or missing slot. */
    public Optional<String> databaseOf(String slot) {
        return Optional.ofNullable(allSlots.get(slot))
                .map(found -> Steps.inline(found.slot().database()))
                .filter(name -> !name.isEmpty());
    }

    public long heldBytes() {
        return holders.stream().mapToLong(Holder::retainedBytes).max().orElse(0);
    }

    public Holder holder(SlotFacts slot) {
        return holders.stream()
                .filter(holder -> holder.name().equals(slot.name()))
                .findFirst()
                .orElseGet(() -> Holder.of(slot, head, 0));
    }
}
