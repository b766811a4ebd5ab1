package io.outboxcdc.cli.init;

import io.outboxcdc.operations.schema.Logins;
import io.outboxcdc.sql.PipelineNames;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The scripts for the servers' administrators. */
final class ServerFiles {

    static final String DBA = "dba.sql";

    private ServerFiles() {}

    static String dba(PipelineNames names, Broker broker) throws IOException {
        Map<String, String> values = new HashMap<>(Map.of(
                "name",
                names.name(),
                "variable",
                Logins.variablePrefix(names),
                "schema",
                names.outbox().schema(),
                "inbox_schema",
                names.inbox().schema()));
        List.of("owner", "writer", "cdc", "monitor", "maintenance", "recovery")
                .forEach(kind -> values.put(kind, names.role(kind)));
        List.of("owner", "consumer").forEach(kind -> values.put("inbox_" + kind, names.inboxRole(kind)));
        values.put("on_connect", String.valueOf(broker == Broker.KAFKA));
        return template(DBA, values);
    }

    /** A bundled script, with each {@code @key@} replaced. */
    static String template(String name, Map<String, String> values) throws IOException {
        try (InputStream script = Objects.requireNonNull(ServerFiles.class.getResourceAsStream(name))) {
            return Pattern.compile("@([a-z_]+)@")
                    .matcher(new String(script.readAllBytes(), StandardCharsets.UTF_8))
                    .replaceAll(key -> Matcher.quoteReplacement(Objects.requireNonNull(values.get(key.group(1)))));
        }
    }
}
