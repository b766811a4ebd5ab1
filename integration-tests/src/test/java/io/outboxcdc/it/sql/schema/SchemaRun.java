package io.outboxcdc.it.sql.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.it.sql.fixture.TestDatabase;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The result of an {@code outboxctl schema} command. */
public record SchemaRun(int exitCode, String output, String messages) {

    public static SchemaRun of(TestDatabase database, String... arguments) {
        return of(Map.of("JDBC_URL", database.url("postgres")), new StringWriter(), arguments);
    }

    public static SchemaRun of(Map<String, String> environment, StringWriter messages, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add(0, "schema");
        all.add("--output=json");
        StringWriter output = new StringWriter();
        int exitCode = Outboxctl.run(
                environment, new PrintWriter(output), new PrintWriter(messages), all.toArray(String[]::new));
        return new SchemaRun(exitCode, output.toString(), messages.toString());
    }

    SchemaRun exits(int expected) {
        assertThat(exitCode).as(messages).isEqualTo(expected);
        return this;
    }

    public String at(String pointer) throws IOException {
        JsonNode value = new ObjectMapper().readTree(output).at(pointer);
        return value.isContainerNode() ? value.toString() : value.asText();
    }
}
