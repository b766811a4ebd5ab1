package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The scripts that install or upgrade a pipeline.
 *
 * @param installed the settings in effect now
 * @param passed the settings to pass to the scripts, which look up the others themselves
 */
public record SchemaPlan(
        PipelineNames names,
        Installation outbox,
        Installation inbox,
        List<String> scripts,
        Map<String, String> installed,
        Map<String, String> passed) {

    private static final String POLLING = "outbox.polling";
    private static final String REPLICATION = "outbox.replication";

    /** The scripts that do nothing while their setting is off. */
    static final Map<String, String> OPTIONAL_SCRIPTS =
            Map.of("60_table_free.sql", "outbox.table_free", "65_polling.sql", POLLING);

    /** The two independent parts of the schema. */
    public enum Part {
        OUTBOX,
        INBOX
    }

    /**
     * Plans the installation or upgrade of the outbox and the inbox, and changes nothing.
     *
     * @param connection in auto-commit mode
     * @param only if empty, the parts that are installed, or else the outbox
     * @param hasWriters whether an application is to write events here, so that this is not only a consumer's database
     */
    public static SchemaPlan read(
            Connection connection,
            PipelineNames names,
            Map<String, String> given,
            Optional<Part> only,
            boolean hasWriters)
            throws SQLException {
        Poolers.adapt(connection);
        return SqlTransactions.rolledBack(connection, () -> {
            Sql.execute(connection, "SET LOCAL lock_timeout = '30s'");
            return read(new SchemaReader(connection), names, given, only, hasWriters);
        });
    }

    private static SchemaPlan read(
            SchemaReader reader,
            PipelineNames names,
            Map<String, String> given,
            Optional<Part> only,
            boolean hasWriters)
            throws SQLException {
        Installation outbox = reader.outbox(names.outbox());
        Installation inbox = reader.inbox(names.inbox());
        Map<String, String> installed = reader.settings(names);
        Map<String, String> passed = new TreeMap<>(installed);
        // Pass the installed values of these two settings, which the scripts would otherwise reset. Without the slot
        // registry, they would reset all.
        if (!reader.hasLostRegistry(names.outbox())) {
            passed.keySet().retainAll(Set.of(REPLICATION, "outbox.publish_created_at"));
        }
        boolean relay = reader.isPublishedByRelay(names.outbox())
                || ("on".equalsIgnoreCase(given.get(POLLING))
                        && !given.containsKey(REPLICATION)
                        && !reader.hasPublication(names.outbox()));
        if (relay) {
            passed.remove(REPLICATION);
            passed.put(POLLING, "on");
        } else if (reader.isHandedOverByRelay(names.outbox())) {
            // Its slot is not registered yet, which otherwise means an installation without replication.
            passed.remove(REPLICATION);
        }
        passed.putAll(given);

        List<String> scripts = new ArrayList<>();
        // A consumer's database must not get a slot by accident.
        boolean produces = hasWriters || outbox.exists() || reader.awaitsAdoption(names.outbox());
        if (only.map(Part.OUTBOX::equals).orElse(produces || !inbox.exists())) {
            scripts.addAll(reader.scripts(names.outbox(), relay));
        }
        for (Map.Entry<String, String> optional : OPTIONAL_SCRIPTS.entrySet()) {
            String setting = optional.getValue();
            String value = Sql.text(
                    reader.connection(),
                    "SELECT coalesce(?, nullif(current_setting(?, true), ''), ?, 'off')",
                    passed.get(setting),
                    setting,
                    installed.get(setting));
            if (value.equalsIgnoreCase("off")) {
                scripts.remove(optional.getKey());
            }
        }
        if (only.map(Part.INBOX::equals).orElse(inbox.exists())) {
            scripts.add(SchemaReader.INBOX_SCRIPT);
        }
        return new SchemaPlan(names, outbox, inbox, scripts, installed, passed);
    }

    /** The state of the part that most needs attention. A part that is not installed counts only if neither is. */
    public Installation.State state() {
        return outbox.state().compareTo(inbox.state()) > 0 ? outbox.state() : inbox.state();
    }

    SqlScripts sql() {
        return new SchemaFile(names, passed).scripts().only(scripts.toArray(String[]::new));
    }

    public boolean includesOutbox() {
        return !scripts.equals(List.of(SchemaReader.INBOX_SCRIPT));
    }

    /** The settings in effect afterwards, apart from defaults. */
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(installed);
        settings.putAll(passed);
        return settings;
    }

    /** Whether a setting gets a value that it does not have yet. */
    public boolean changes(String setting) {
        return passed.containsKey(setting) && !passed.get(setting).equals(installed.get(setting));
    }

    /** Fails if the installed schema is newer than this release, whose functions could delete rows that the newer one protects. */
    public void requireNoDowngrade() {
        if (state() == Installation.State.NEWER) {
            throw new OperationException((outbox.state() == state() ? outbox : inbox) + ", which is newer than "
                    + SchemaVersion.BUNDLED + ". Nothing was changed. Use the outboxctl of that release.");
        }
    }
}
