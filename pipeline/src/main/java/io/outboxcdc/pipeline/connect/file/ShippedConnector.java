package io.outboxcdc.pipeline.connect.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The one PostgreSQL connector file of an installation, for the commands that derive their connectors from it. */
public final class ShippedConnector {

    public static final String FILE = "connector-configs/outbox-connector.json";

    /** The lines of docs/how-to/install.md#enable-exactly-once. */
    public static final Map<String, String> EXACTLY_ONCE =
            Map.of("exactly.once.support", "required", "producer.override.transaction.timeout.ms", "15000");

    private ShippedConnector() {}

    public static Map<String, String> read(Path home) throws IOException {
        return new LinkedHashMap<>(
                ConnectorFile.parse(Files.readString(home.resolve(FILE))).settings());
    }

    /** The file's settings for a local stack, whose worker has {@link #variables}, and whose server need not have TLS. */
    public static Map<String, String> withVariables(Path home, String variablePrefix) throws IOException {
        Map<String, String> settings = read(home);
        settings.putAll(variables(variablePrefix));
        settings.put("database.sslmode", "prefer");
        return settings;
    }

    /** The settings for a process that has the database's address and password in variables, such as {@code OUTBOX_DB_HOST}. */
    public static Map<String, String> variables(String variablePrefix) {
        Map<String, String> settings = new TreeMap<>();
        Map.of("hostname", "HOST", "port", "PORT", "dbname", "NAME", "password", "PASSWORD")
                .forEach((key, variable) ->
                        settings.put("database." + key, "${env:" + variablePrefix + "DB_" + variable + "}"));
        return settings;
    }
}
