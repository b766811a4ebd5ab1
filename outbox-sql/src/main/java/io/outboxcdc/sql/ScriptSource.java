package io.outboxcdc.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads scripts from this jar or from a folder. */
final class ScriptSource {

    /** The scripts are listed here, because a nested jar cannot be scanned. A test compares the lists with sql/. */
    static final List<String> INSTALLATION = List.of(
            "10_roles.sql",
            "15_event_rules.sql",
            "20_outbox.sql",
            "24_deletions.sql",
            "25_upkeep.sql",
            "26_partitions.sql",
            "27_maintain.sql",
            "30_publication.sql",
            "40_slot.sql",
            "50_grants.sql",
            "55_holds.sql",
            "57_audit.sql",
            "60_table_free.sql",
            "65_polling.sql",
            "70_inbox.sql");

    static final List<String> MIGRATIONS = List.of(
            "migrations/drop_roles.sql",
            "migrations/drop_unused_inbox.sql",
            "migrations/inbox_keyed_by_message_id.sql",
            "migrations/outbox_to_partitions_1_prepare.sql",
            "migrations/outbox_to_partitions_2_swap.sql",
            "migrations/own_roles.sql",
            "migrations/replay.sql",
            "migrations/reshard_1_switch.sql",
            "migrations/reshard_2_retire.sql",
            "migrations/uninstall.sql");

    private static final Pattern NUMBERED = Pattern.compile("\\d+_\\w+\\.sql");

    private ScriptSource() {}

    static SqlScript resource(String name) {
        try (InputStream in = ScriptSource.class.getResourceAsStream("scripts/" + name)) {
            Objects.requireNonNull(in, "The outbox-sql jar lacks the script " + name + ".");
            return new SqlScript(name, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + name + " from the outbox-sql jar.", e);
        }
    }

    static List<SqlScript> folder(Path folder) {
        List<SqlScript> scripts;
        try (Stream<Path> files = Files.list(folder)) {
            scripts = files.filter(file ->
                            NUMBERED.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.comparingLong(ScriptSource::number).thenComparing(Path::getFileName))
                    .map(SqlScript::read)
                    .toList();
        } catch (IOException e) {
            throw new SqlScriptException(
                    "Folder " + folder + " cannot be read (" + e + "). Give the folder of the SQL scripts.", "", "", e);
        }
        if (scripts.isEmpty()) {
            throw new SqlScriptException(
                    "Folder " + folder
                            + " holds no script named <number>_<name>.sql. Give the folder of the SQL scripts.",
                    "",
                    "",
                    null);
        }
        return scripts;
    }

    private static long number(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('_')));
    }
}
