package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorOffsets;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.ConnectorOffset;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What it costs to stop a connector's task. An update stops the task under its old settings, so correcting a setting does not
 * protect that stop.
 *
 * @param running the deployed configuration
 * @param hasTask whether a task is running or paused
 */
record StopReview(String name, Pipeline running, boolean hasTask) {

    private static final String DROP = "slot.drop.on.stop";

    /** {@code offsets} reads the connector's offsets, which can be slow. */
    List<Problem> ofUpdate(Pipeline next, Supplier<JsonNode> offsets) {
        List<Problem> findings = new ArrayList<>();
        // A file that keeps the setting already has an error about it.
        if (!next.settings().flag(DROP, false)) {
            droppedSlot().ifPresent(findings::add);
        }
        if (publishesSnapshot(running) && !publishesSnapshot(next)) {
            interruptedSnapshot(new ConnectorOffsets(offsets.get())
                            .current(running.topicPrefix().orElse("")))
                    .ifPresent(findings::add);
        }
        if (hasTask && driverConfirms(running) && !driverConfirms(next)) {
            findings.add(Problem.warning(
                    "STOP_PASSES_OFFSET",
                    object(),
                    "the running task has lsn.flush.mode=connector_and_driver: it can leave the slot past its stored offset, which the new task may report as a gap",
                    "If the new task fails with OFFSET_GAP, run outboxctl slot recover."));
        }
        return findings;
    }

    Optional<Problem> droppedSlot() {
        if (!hasTask || running.readsBinlog() || !running.settings().flag(DROP, false)) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.error(
                        "STOP_DROPS_SLOT",
                        object(),
                        "the running task has " + DROP + "=true: stopping it drops slot "
                                + running.slot().orElse("") + " with its undelivered events",
                        "Keep a copy of the slot: docs/how-to/switch-from-the-stock-router.md#if-the-connector-drops-its-slot"));
    }

    private Optional<Problem> interruptedSnapshot(Optional<Map<String, Object>> offset) {
        String code = "STOP_ENDS_SNAPSHOT";
        String effect = ": the new settings would not publish its remaining rows";
        String fix = "Change snapshot.mode or snapshot.events only after the connector has begun to stream.";
        if (offset.isEmpty()) {
            // An idle connector without heartbeats has no offset either.
            return Optional.of(Problem.warning(
                    code, object(), "no stored offset shows that the snapshot has finished" + effect, fix));
        }
        return new ConnectorOffset(offset.get()).isOfUnfinishedSnapshot()
                ? Optional.of(Problem.error(code, object(), "the snapshot has not finished" + effect, fix))
                : Optional.empty();
    }

    private static boolean publishesSnapshot(Pipeline pipeline) {
        return !pipeline.readsBinlog()
                && pipeline.takesSnapshot()
                && pipeline.routers().stream().noneMatch(Router::dropsSnapshot);
    }

    private static boolean driverConfirms(Pipeline pipeline) {
        return pipeline.settings().keyword("lsn.flush.mode", "").equals("connector_and_driver");
    }

    private String object() {
        return "connector " + name;
    }
}
