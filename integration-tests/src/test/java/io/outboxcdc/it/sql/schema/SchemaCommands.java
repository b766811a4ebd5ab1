package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.TestDatabase;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The default arguments of {@code outboxctl schema}. */
final class SchemaCommands {

    private SchemaCommands() {}

    /** The names of the tables, routines, roles, publications and slots that an installation can leave. */
    static List<String> leftovers(TestDatabase database) throws SQLException {
        return database.query("""
                SELECT name FROM (SELECT relname FROM pg_class WHERE relkind NOT IN ('i', 'I')
                    UNION ALL SELECT proname FROM pg_proc
                    UNION ALL SELECT tgname FROM pg_trigger
                    UNION ALL SELECT rolname FROM pg_roles
                    UNION ALL SELECT pubname FROM pg_publication
                    UNION ALL SELECT slot_name FROM pg_replication_slots) AS found (name)
                WHERE name ~ '(out|in)box' ORDER BY 1""");
    }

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
