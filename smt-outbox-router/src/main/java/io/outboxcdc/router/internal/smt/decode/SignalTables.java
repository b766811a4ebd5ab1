package io.outboxcdc.router.internal.smt.decode;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Recognizes Debezium's signal tables. */
final class SignalTables {

    private static final List<String> USUAL_COLUMNS = List.of("id", "type", "data");

    private SignalTables() {}

    static boolean includes(Optional<List<String>> configured, TableName table, Schema rows) {
        if (configured.isPresent()) {
            return configured.get().stream().anyMatch(table.toString()::equalsIgnoreCase);
        }
        // Guess by name and columns, because Debezium's own task reveals its configuration only after its snapshot.
        return table.table().toLowerCase(Locale.ROOT).contains("signal")
                && rows.fields().stream().map(Field::name).toList().equals(USUAL_COLUMNS);
    }
}
