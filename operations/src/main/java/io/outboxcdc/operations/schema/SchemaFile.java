package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A pipeline's names and script settings, as {@code init} passes them to {@code schema}. */
public record SchemaFile(PipelineNames names, Map<String, String> settings) {

    public static final String NAME = "schema.properties";

    private static final List<String> NAME_KEYS = List.of("name", "table", "inbox.table");

    /** Reads the file, or the one in a folder. */
    public static SchemaFile read(Path path, Map<String, String> environment) {
        Path source = Files.isDirectory(path) ? path.resolve(NAME) : path;
        if (Files.notExists(source)) {
            throw new OperationException(source
                    + " does not exist. Run outboxctl init, or omit the folder to upgrade an existing installation.");
        }
        try {
            ConfigurationFile file = ConfigurationFile.read(source, environment);
            Map<String, String> entries = file.entries();
            Map<String, String> settings = new TreeMap<>(entries);
            NAME_KEYS.forEach(settings::remove);
            NAME_KEYS.stream().filter(key -> !file.has(key)).forEach(key -> file.problem(key + " is missing"));
            file.throwIfWrong();
            return new SchemaFile(
                    new PipelineNames(
                            entries.getOrDefault("name", ""),
                            TableName.parse(entries.getOrDefault("table", "")),
                            TableName.parse(entries.getOrDefault("inbox.table", ""))),
                    checked(settings));
        } catch (ConfigurationException e) {
            throw new OperationException(String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new OperationException(source + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the settings as the scripts spell them: {@code table-free=true} becomes {@code outbox.table_free=on}.
     *
     * @throws IllegalArgumentException if no script reads one of them
     */
    public static Map<String, String> checked(Map<String, String> settings) {
        Map<String, String> spelled = new TreeMap<>();
        settings.forEach((key, value) -> spelled.put(
                "outbox."
                        + key.toLowerCase(Locale.ROOT)
                                .replaceFirst("^outbox\\.", "")
                                .replace('-', '_'),
                value.replaceFirst("(?i)^true$", "on").replaceFirst("(?i)^false$", "off")));
        spelled.forEach(SqlScripts.bundled()::with);
        return spelled;
    }

    /** All installation scripts, with these names and settings. */
    public SqlScripts scripts() {
        SqlScripts scripts = SqlScripts.bundled().named(names);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            scripts = scripts.with(setting.getKey(), setting.getValue());
        }
        return scripts;
    }

    public String text() {
        StringBuilder text = new StringBuilder("""
                # Read by outboxctl schema. You can add script settings, such as outbox.partition_by=day: see sql/README.md.
                name=%s
                table=%s
                inbox.table=%s
                """.formatted(names.name(), names.outbox(), names.inbox()));
        settings.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }
}
