package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairModel.Defect;
import io.outboxcdc.it.fixture.RepairPipeline;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;

/** The changes of configuration and columns in one sequence. Each method returns its step, unless it has nothing to change. */
final class RepairSettings {
    private final RepairPipeline pipeline;
    private final RepairModel model;
    private final String column;
    private boolean placed;

    RepairSettings(RepairPipeline pipeline, RepairModel model, String column) {
        this.pipeline = pipeline;
        this.model = model;
        this.column = column;
    }

    /** The cast applies to events with the header {@code cast}, and fails on every payload. */
    static Map<String, String> of(RepairModel model) {
        return new HashMap<>(Map.of(
                ROUTER + "on.invalid.event",
                model.holds ? "hold" : "dead-letter",
                ROUTER + "max.record.bytes",
                model.rejected.contains(Defect.TOO_LARGE) ? "4096" : "100000",
                "transforms",
                model.rejected.contains(Defect.BAD_CAST) ? "outbox,cast" : "outbox",
                "transforms.cast.type",
                "org.apache.kafka.connect.transforms.Cast$Value",
                "transforms.cast.spec",
                "int32",
                "transforms.cast.predicate",
                "marked",
                "predicates",
                "marked",
                "predicates.marked.type",
                "org.apache.kafka.connect.transforms.predicates.HasHeaderKey",
                "predicates.marked.name",
                "cast",
                // Most steps wait for a heartbeat to confirm the slot.
                "heartbeat.interval.ms",
                "500"));
    }

    void deploy() throws SQLException {
        Map<String, String> settings = of(model);
        if (placed) {
            settings.put(ROUTER + "table.fields.additional.placement", column + ":header");
        }
        pipeline.reconfigure(settings);
    }

    Optional<String> accept(Defect defect) throws SQLException {
        if (!model.rejected.remove(defect)) {
            return Optional.empty();
        }
        deploy();
        return Optional.of("accept " + defect);
    }

    /** Rows that are held or still in a slot then lack a column that the router requires. */
    Optional<String> addColumn() throws SQLException {
        if (placed) {
            return Optional.empty();
        }
        pipeline.addColumn(column);
        placed = true;
        deploy();
        return Optional.of("send an added column as a header");
    }

    void assertInEffect() {
        assertThat(pipeline.lastHeaders().contains(column + "=" + column))
                .as("header " + column)
                .isEqualTo(placed);
    }
}
