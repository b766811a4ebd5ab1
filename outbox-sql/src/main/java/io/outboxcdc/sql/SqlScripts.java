package io.outboxcdc.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The installation scripts with a pipeline's names and settings, to apply or to write out. Immutable and thread-safe. */
public final class SqlScripts {

    private final List<SqlScript> scripts;
    private final PipelineNames names;
    private final Map<String, String> settings;

    /** A committed script, with the notices and warnings that the server sent. */
    public record Applied(String name, List<String> notices) {}

    private SqlScripts(List<SqlScript> scripts, PipelineNames names, Map<String, String> settings) {
        this.scripts = scripts;
        this.names = names;
        this.settings = settings;
    }

    private SqlScripts(List<SqlScript> scripts) {
        this(scripts, PipelineNames.STANDARD, Map.of());
    }

    /** The scripts in this jar. Applying them again upgrades an installation. */
    public static SqlScripts bundled() {
        return new SqlScripts(
                ScriptSource.INSTALLATION.stream().map(ScriptSource::resource).toList());
    }

    /** The optional one-time scripts, named {@code migrations/<file>}. Select one with {@link #only}. */
    public static SqlScripts migrations() {
        return new SqlScripts(
                ScriptSource.MIGRATIONS.stream().map(ScriptSource::resource).toList());
    }

    /**
     * The files named {@code <number>_<name>.sql} in a folder, ordered by number.
     *
     * @throws SqlScriptException when there are none or one cannot be read
     */
    public static SqlScripts inFolder(Path folder) {
        return new SqlScripts(ScriptSource.folder(folder));
    }

    /** Replaces the standard names of tables, functions, roles, slot and publication. */
    public SqlScripts named(PipelineNames pipeline) {
        return new SqlScripts(scripts, pipeline, settings);
    }

    /**
     * Selects scripts by file name, keeping their order.
     *
     * @throws IllegalArgumentException when a name is unknown
     */
    public SqlScripts only(String... files) {
        List<String> known = scripts.stream().map(SqlScript::name).toList();
        List<String> wanted = List.of(files);
        for (String file : wanted) {
            if (!known.contains(file)) {
                throw new IllegalArgumentException("There is no script " + file + ". Known: " + known + ".");
            }
        }
        return new SqlScripts(
                scripts.stream()
                        .filter(script -> wanted.contains(script.name()))
                        .toList(),
                names,
                settings);
    }

    /**
     * Adds a setting, for example {@code with("outbox.payload_type", "bytea")}.
     *
     * @throws IllegalArgumentException when no script reads it
     */
    public SqlScripts with(String setting, String value) {
        Set<String> known = new TreeSet<>();
        scripts.forEach(script -> known.addAll(script.settings()));
        if (!known.contains(setting)) {
            throw new IllegalArgumentException("No script reads the setting " + setting + ". Known: " + known + ".");
        }
        return plus(setting, value);
    }

    /** For application tests: creates no slot or publication, so any {@code wal_level} works and nothing is published. Test databases may share roles. */
    public SqlScripts withoutSlot() {
        return plus("outbox.replication", "off").plus("outbox.shared_roles", "on");
    }

    /** The SQL by file name, in order, with the settings as its defaults. Run each script in its own transaction. */
    public Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (SqlScript script : scripts) {
            String text = ScriptRenderer.rename(script, names).text();
            for (Map.Entry<String, String> setting : settings.entrySet()) {
                text = ScriptRenderer.withDefault(text, setting.getKey(), setting.getValue());
            }
            texts.put(script.name(), text);
        }
        return texts;
    }

    /** Writes {@link #texts} into a folder, replacing files of the same name. */
    public void writeTo(Path folder) throws IOException {
        for (Map.Entry<String, String> script : texts().entrySet()) {
            Path file = folder.toAbsolutePath().resolve(script.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, script.getValue());
        }
    }

    /**
     * Applies each script in its own transaction, because a slot cannot be created in one that has written.
     *
     * @param connection from the PostgreSQL JDBC driver, in auto-commit mode; its session is left unchanged
     * @throws SqlScriptException at the first script that fails; it is rolled back, and earlier ones stay committed
     * @throws IllegalArgumentException when the connection is not in auto-commit mode
     * @throws SQLException when the connection itself fails
     */
    public List<Applied> applyTo(Connection connection) throws SQLException {
        requireAutoCommit(connection);
        List<Applied> applied = new ArrayList<>();
        for (SqlScript script : scripts) {
            List<String> notices =
                    ScriptRunner.apply(connection, List.of(), ScriptRenderer.rename(script, names), settings);
            applied.add(new Applied(script.name(), notices));
        }
        return applied;
    }

    /**
     * As {@link #applyTo(Connection)}, for a database in use. A script excludes other installers, and gives way to applications
     * by waiting only briefly for each lock. It also works through a transaction pooler.
     *
     * @param wait how long to retry each blocked script
     * @param progress receives the reason for each retry
     * @throws SQLTimeoutException if a script is still blocked after {@code wait}
     */
    public List<Applied> applyTo(Connection connection, Duration wait, Consumer<String> progress)
            throws SQLException, InterruptedException {
        requireAutoCommit(connection);
        ScriptRetries retries = new ScriptRetries(connection, wait, progress);
        List<Applied> applied = new ArrayList<>();
        for (SqlScript script : scripts) {
            applied.add(new Applied(script.name(), retries.apply(ScriptRenderer.rename(script, names), settings)));
        }
        return applied;
    }

    private static void requireAutoCommit(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new IllegalArgumentException("A replication slot cannot be created inside the caller's transaction."
                    + " Give a connection in auto-commit mode.");
        }
    }

    private SqlScripts plus(String setting, String value) {
        Map<String, String> more = new TreeMap<>(settings);
        more.put(setting, value);
        return new SqlScripts(scripts, names, more);
    }
}
