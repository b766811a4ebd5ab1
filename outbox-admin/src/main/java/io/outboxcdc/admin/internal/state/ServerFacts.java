package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.catalog.ServerSettings;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What one database server said in one sample.
 *
 * @param started when the server came up; another time after each restart, and after a failover
 * @param timeline another one after each promotion or restore; as long as it stays, the server's objects keep their numbers
 * @param promotion empty on the first timeline
 * @param head the end of what is written
 * @param flushed the end of what is on disk, which is what a slot can be sent
 * @param checkpoint the last one; a server that has just come up has made it at the end of the WAL that it found
 * @param slots the logical slots, by name
 * @param publications what was found for each expected slot, by the slot's name
 * @param writers open transactions that have written, the oldest first
 * @param standbySlots those of {@code synchronized_standby_slots}
 * @param standbys the standbys that have to keep copies of slots, as the configuration names them
 * @param registered how {@code 50_grants.sql} or {@code outboxctl} registered each slot; without those of which the database does not
 *     tell
 * @param relay what waits for the polling relay; empty where none publishes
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
        List<Holder> holders,
        List<OpenWriter> writers,
        List<StandbySlot> standbySlots,
        List<Standby> standbys,
        Map<String, PublicationFacts> publications,
        Map<String, OutboxFacts> outboxes,
        Map<String, SlotRegistration> registered,
        Optional<Reading<RelayFacts>> relay) {

    /**
     * The WAL on disk.
     *
     * @param diskFree bytes free on its volume; empty when that cannot be known from here
     * @param diskTotal bytes of its volume; empty when that cannot be known from here
     */
    public record Wal(
            long bytes, long readyToArchive, boolean archiverFailing, OptionalLong diskFree, OptionalLong diskTotal) {}

    /**
     * Something that holds WAL, the one that holds most first.
     *
     * @param active whether a slot has a reader, or the archiver's last try went well
     * @param confirmedBytes what a logical slot holds although its reader has confirmed it: for a transaction that is open
     */
    public record Holder(String name, Kind kind, boolean active, long retainedBytes, long confirmedBytes) {

        /** What holds it. */
        public enum Kind {
            LOGICAL_SLOT("logical slot"),
            PHYSICAL_SLOT("physical slot"),
            ARCHIVER("the archiver");

            private final String words;

            Kind(String words) {
                this.words = words;
            }
        }

        /** Such as "logical slot outbox (1.5 GB, inactive)". */
        public String describe() {
            return (kind.words + " " + name).strip() + " (" + Words.bytes(retainedBytes)
                    + (active ? "" : kind == Kind.ARCHIVER ? ", failing" : ", inactive") + ")";
        }
    }

    /**
     * A transaction that has written and has not ended.
     *
     * @param prepared whether it waits for COMMIT PREPARED; then {@code id} is its name, else a process id
     */
    public record OpenWriter(boolean prepared, String id, double seconds, Optional<String> application) {

        /** How a person ends it. */
        String remedy() {
            return prepared
                    ? "End that transaction: COMMIT PREPARED " + literal() + " or ROLLBACK PREPARED " + literal()
                            + ", in its database."
                    : "End that transaction, if necessary with SELECT pg_terminate_backend(" + id + ").";
        }

        private String literal() {
            return "'" + id.replace("'", "''") + "'";
        }

        String describe() {
            return (prepared ? "prepared transaction " + literal() : "the transaction of pid " + id)
                    + application.map(name -> " (" + name + ")").orElse("")
                    + ", open for " + Words.duration(seconds);
        }
    }

    /**
     * A slot named in {@code synchronized_standby_slots}, PostgreSQL 17 and newer.
     *
     * @param present whether there is such a slot
     */
    public record StandbySlot(String name, boolean present, boolean active) {}

    /**
     * A standby.
     *
     * @param address where it is, without user and password
     * @param ready the slots that it could go on with after a failover
     */
    public record Standby(String address, Reading<Set<String>> ready) {}

    /** The same, with what the standbys say. */
    public ServerFacts with(List<Standby> all) {
        return with(all, publications);
    }

    /** The same, with the publications that the connectors read. */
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
                holders,
                writers,
                standbySlots,
                all,
                read,
                outboxes,
                registered,
                relay);
    }

    /**
     * Whether there is room again when {@code max_slot_wal_keep_size} lets slots go. What an archiver that fails has not
     * archived stays, whatever a slot holds beside it.
     */
    boolean isHeldBySlots() {
        boolean slotHoldsMost =
                holders.stream().findFirst().map(Holder::kind).orElse(Holder.Kind.LOGICAL_SLOT) != Holder.Kind.ARCHIVER;
        boolean archiverFails = holders.stream()
                .anyMatch(holder ->
                        holder.kind() == Holder.Kind.ARCHIVER && !holder.active() && holder.retainedBytes() > 0);
        return slotHoldsMost && !archiverFails;
    }

    /**
     * The part of the WAL's volume that is free, or holds WAL that nobody needs and that is used again; 1 when the volume is
     * not known.
     */
    public double roomRatio() {
        if (wal.diskFree().isEmpty() || wal.diskTotal().orElse(0) == 0) {
            return 1;
        }
        double room = wal.diskFree().getAsLong() + Math.max(0, wal.bytes() - heldBytes());
        return Math.min(1, room / wal.diskTotal().getAsLong());
    }

    /** The bytes held by whatever holds most. */
    public long heldBytes() {
        return holders.stream().mapToLong(Holder::retainedBytes).max().orElse(0);
    }
}
