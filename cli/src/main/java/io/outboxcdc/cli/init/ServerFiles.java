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

/** The settings that a pipeline needs on the PostgreSQL server. */
final class ServerFiles {

    static final String POSTGRES = "postgresql.conf";
    static final String DBA = "dba.sql";

    private ServerFiles() {}

    static String postgres(int slots) {
        return """

                # Compare these settings with the server's, or with the parameters of your managed service.

                # Required. Changing it needs a restart.
                wal_level = logical

                # Lets verify, replay and slot recovery use the commit order. Changing it needs a restart.
                track_commit_timestamp = on

                # Without a limit, a stopped connector can fill the disk. The limit applies to every slot of the server, and
                # invalidates any that exceeds it. Choose it with their owners: docs/how-to/install.md#4-limit-the-wal
                #max_slot_wal_keep_size = 10GB

                # The pipeline uses %d of each. Allow twice that for repairs, plus your standbys and other slots.
                #max_replication_slots = %2$d
                #max_wal_senders = %2$d
                """.formatted(slots, 8 + 2 * slots);
    }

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
