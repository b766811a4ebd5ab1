package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;

/** Says beforehand that a task would fail at an invalid event because it cannot hold, or would abandon the events that it holds. */
record HoldReview(Pipeline pipeline) {

    private static final String INSTALL = "outboxctl holds install";

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The finding that the settings alone give. */
    Optional<Problem> ofSettings() {
        if (pipeline.readsBinlog()) {
            return failsAtInvalidEvent("Holding only its aggregate needs PostgreSQL.");
        }
        if (!pipeline.usesOutboxConnector()) {
            return failsAtInvalidEvent(
                    "To hold only its aggregate, use io.outboxcdc.router.OutboxConnector, and run: " + INSTALL);
        }
        List<String> needs = options().needsOfDefault();
        return needs.isEmpty()
                ? Optional.empty()
                : failsAtInvalidEvent(
                        "To hold only its aggregate, the task needs " + String.join("; and ", needs) + ".");
    }

    /** {@code connection} must be in auto-commit mode. */
    Optional<Problem> ofDatabase(Connection connection, List<TableName> outboxes) throws SQLException {
        if (!pipeline.mayHold() || !options().needsOfDefault().isEmpty()) {
            return abandoned(connection, outboxes);
        }
        for (TableName outbox : outboxes) {
            if (OutboxStore.admitsInserts(
                    connection, outbox, HELD, pipeline.role().orElse(""))) {
                return Optional.empty();
            }
        }
        return outboxes.isEmpty()
                ? Optional.empty()
                : failsAtInvalidEvent("To hold only its aggregate, run: " + INSTALL + " --connector-config FILE"
                        + (pipeline.role().isPresent() ? "" : " --login ROLE"));
    }

    private Optional<Problem> abandoned(Connection connection, List<TableName> outboxes) throws SQLException {
        HeldCount held;
        try {
            held = HoldTables.of(connection, outboxes, false)
                    .count(connection, pipeline.slot().stream().toList());
        } catch (SQLException e) {
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                return Optional.empty();
            }
            throw e;
        }
        return held.aggregates() == 0
                ? Optional.empty()
                : Optional.of(Problem.error(
                        TaskCode.HOLDS_REMAIN.name(),
                        "router",
                        held.describe() + ", which these settings would never publish",
                        "Keep OutboxConnector and on.invalid.event=hold until outboxctl holds list shows none."));
    }

    private Optional<Problem> failsAtInvalidEvent(String toHold) {
        return options()
                .unsetOption()
                .map(option -> Problem.warning(
                        TaskCode.EVENT_INVALID.name(),
                        "router",
                        "an invalid row will fail the task, which cannot hold its aggregate",
                        "To let later events overtake its dead letter, set " + option
                                + "=dead-letter. To accept the failure, set it to fail. " + toHold));
    }

    private HoldOptions options() {
        return new HoldOptions(pipeline.settings().raw());
    }
}
