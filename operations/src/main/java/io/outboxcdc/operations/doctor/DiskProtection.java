package io.outboxcdc.operations.doctor;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.MonitorReport;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that something keeps a slot from filling the disk: a WAL limit, or a monitor that can drop the slot. */
public final class DiskProtection {

    private static final String CODE = "DISK_UNPROTECTED";

    /** With these, the database cannot be read, or the missing limit is reported because no monitor could drop the slot. */
    private static final Set<String> COVERING = Set.of("DATABASE", "DATABASE_MISMATCH", "max_slot_wal_keep_size");

    private DiskProtection() {}

    /** Only {@code doctor} runs it, because the monitor starts after the first deployment. */
    public static List<Problem> check(DatabaseAddress database, DoctorReport report) {
        String slot = report.pipeline().slot().orElse("");
        if (slot.isEmpty() || report.findings().stream().map(Problem::code).anyMatch(COVERING::contains)) {
            return List.of();
        }
        try (Connection connection = database.connect(DatabaseAddress.BRIEF)) {
            List<CatalogTable> tables = new CatalogReader(connection).outboxTables(report.pipeline());
            return tables.isEmpty()
                    ? List.of()
                    : check(connection, tables.getFirst().id(), slot).stream().toList();
        } catch (SQLException e) {
            return List.of(Problem.info(
                    "NOT_CHECKED",
                    "slot " + slot,
                    "cannot tell whether a monitor runs: " + SqlErrors.firstLine(e),
                    "Run outboxctl doctor again."));
        }
    }

    private static Optional<Problem> check(Connection connection, TableName outbox, String slot) throws SQLException {
        if (Sql.isTrue(connection, "current_setting('max_slot_wal_keep_size') <> '-1' OR pg_is_in_recovery()")) {
            return Optional.empty();
        }
        List<String> reasons = Presence.read(connection, MonitorReport.MONITOR, outbox, slot).stream()
                .map(monitor -> monitor.report().map(MonitorReport::unguarded).orElse(""))
                .toList();
        if (reasons.contains("")) {
            return Optional.empty();
        }
        String cause = reasons.isEmpty()
                ? "no monitor watches it"
                : "its monitor cannot drop it, because " + reasons.getFirst();
        String fix = reasons.isEmpty()
                ? "Start slot-monitor with the file from outboxctl schema apply and --wal-volume. If it has exited, its log has the reason."
                : "Remove that cause.";
        return Optional.of(Problem.warning(
                CODE,
                "slot " + slot,
                "slot " + slot + " can fill the disk: the server has no WAL limit, and " + cause,
                fix + " Or set a limit; see docs/how-to/install.md#limit-the-wal."));
    }
}
