package io.outboxcdc.demo.run;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.CommonClientConfigs;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Suggests what to check when a pipeline does not deliver, based on its slots. */
final class StallDiagnosis {

    /** A logical slot; {@code behind} is its unconfirmed WAL, formatted for display. */
    record Slot(String name, boolean read, String behind) {}

    private StallDiagnosis() {}

    static String on(DemoPipeline pipeline) {
        PostgresAddress database = pipeline.database();
        List<Slot> slots;
        try (Connection connection = database.connect()) {
            slots = Sql.list(connection, """
                        SELECT slot_name, active,
                               pg_size_pretty(pg_wal_lsn_diff(pg_current_wal_lsn(), confirmed_flush_lsn))
                        FROM pg_replication_slots
                        WHERE slot_type = 'logical' AND database = current_database() ORDER BY slot_name""", row -> new Slot(row.getString(1), row.getBoolean(2), row.getString(3)));
        } catch (SQLException e) {
            return "The database " + database + " is unavailable too: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        }
        return sentence(
                database.toString(),
                String.valueOf(pipeline.kafka().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)),
                slots);
    }

    static String sentence(String database, String kafka, List<Slot> slots) {
        if (slots.isEmpty()) {
            return "No replication slot exists in " + database
                    + ". Check --jdbc-url, or apply sql/ and deploy the connector.";
        }
        List<Slot> read = slots.stream().filter(Slot::read).toList();
        if (read.isEmpty()) {
            return "No connector is reading slot %s of %s. Run outboxctl doctor, and check the worker's log."
                    .formatted(names(slots), database);
        }
        return "The slot %s of %s is active, with a lag of %s. Check that its connector writes to Kafka at %s and to topics"
                        .formatted(names(read), database, read.get(0).behind(), kafka)
                + " named outbox.event.*, and that its publication includes public.outbox. Then see the worker's log.";
    }

    private static String names(List<Slot> slots) {
        return String.join(", ", slots.stream().map(Slot::name).toList());
    }
}
