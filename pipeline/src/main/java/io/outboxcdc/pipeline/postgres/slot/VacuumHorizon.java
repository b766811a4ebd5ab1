package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The dead rows that a valid slot keeps VACUUM from removing. Ages are in transactions, and 0 if the slot holds none.
 *
 * @param xminAge applies to every table; a standby sets it with {@code hot_standby_feedback}
 * @param catalogXminAge applies to the system catalogs
 */
public record VacuumHorizon(String slot, boolean logical, boolean active, long xminAge, long catalogXminAge) {

    public static final long OLD = 50_000_000;

    /** The default of {@code autovacuum_freeze_max_age}. */
    public static final long VERY_OLD = 200_000_000;

    private static final long MILLION = 1_000_000;

    /** Maps a row of {@link ReplicationSlot#QUERY}. PostgreSQL ignores the horizons of an invalidated slot, although the view can still show them. */
    public static Optional<VacuumHorizon> of(ResultSet row) throws SQLException {
        ReplicationSlot slot = ReplicationSlot.of(row);
        return slot.lost()
                ? Optional.empty()
                : Optional.of(new VacuumHorizon(
                        row.getString("slot_name"),
                        slot.logical(),
                        slot.activePid().isPresent(),
                        row.getLong("xmin_age"),
                        row.getLong("catalog_xmin_age")));
    }

    public long age() {
        return Math.max(xminAge, catalogXminAge);
    }

    public boolean isOld() {
        return age() > OLD;
    }

    public String cause() {
        boolean allTables = xminAge > OLD;
        return (logical ? "Logical" : "Physical") + " slot " + slot + " keeps VACUUM from cleaning "
                + (allTables ? "any table" : "the system catalogs") + ", because its "
                + (allTables ? "xmin is " + xminAge / MILLION : "catalog_xmin is " + catalogXminAge / MILLION)
                + " million transactions old.";
    }

    public String step() {
        if (logical) {
            return active
                    ? "Check that the slot's client confirms changes, and that no old transaction is open."
                    : "Start the slot's client, or read its log if it is running.";
        }
        if (!active) {
            return "Start the slot's standby, or read its log if it is running.";
        }
        return xminAge > OLD
                ? "On the standby, end the oldest query or transaction, or resume replay if it is paused."
                : "Run slot-monitor --once on the standby, where a logical slot does not advance.";
    }

    /** Offered only for a standby that is absent. A logical slot may serve an outbox, and has its own advice. */
    public Optional<String> lastResort() {
        return logical || active || age() <= VERY_OLD
                ? Optional.empty()
                : Optional.of(new DestructiveStep(Evidence.nearWraparound()).dropStandbySlot(slot));
    }

    Problem finding() {
        return Problem.warning("SLOT_BLOCKS_VACUUM", "slot " + slot, cause(), step());
    }
}
