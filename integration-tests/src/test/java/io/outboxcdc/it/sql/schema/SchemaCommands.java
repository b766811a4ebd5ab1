package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.TestDatabase;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The default arguments of {@code outboxctl schema}. */
final class SchemaCommands {

    private SchemaCommands() {}

    static CommandResult schema(TestDatabase database, String... arguments) {
        return schema(Map.of("JDBC_URL", database.url("postgres")), arguments);
    }

    static CommandResult schema(Map<String, String> environment, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add(0, "schema");
        all.add("--output=json");
        return Outboxctl.run(environment, all.toArray(String[]::new));
    }
}
