package io.outboxcdc.sql;

import io.outboxcdc.sql.internal.task.store.Home;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the standard names in a script. The scripts are plain SQL without placeholders, so they must spell each name in
 * one of the forms that {@link #NAME} matches.
 */
final class ScriptRenderer {

    /**
     * Names that are never replaced, because they cannot collide: constraints, triggers, columns, variables, temporary objects
     * and files.
     */
    private static final String FIXED =
            "outbox_(?:aggregate_\\w+|headers_\\w+|payload_not_null|record_size|text_encoding"
                    + "|sealed|event_legal|wake_relays|number_at_commit|on_(?:delete|update|truncate)|oid|table|nth|written|script|to_partitions\\w+)"
                    + "|inbox_(?:\\w+_not_blank|message_state)";

    /** Roles and the event trigger, which no schema contains. */
    private static final String GLOBAL =
            "outbox_(?:owner|writer|cdc|monitor|relay|guard_publication)|inbox_(?:owner|consumer)";

    /**
     * Matches every standard name, so that one pass replaces them all and no inserted name is replaced again. The first
     * alternative wins.
     */
    private static final Pattern NAME = Pattern.compile(String.join(
            "|",
            "(?<qualified>\\b(?:public|outbox_cdc)\\.(?:out|in)box\\w*|'outbox upkeep')",
            "(?<home>(?<=SCHEMA |to_regnamespace[(]')outbox_cdc\\b)",
            "(?<schema>\\bpublic(?=\\.%|'::regnamespace)|(?<=SCHEMA |to_regnamespace[(]')public\\b)",
            "(?<schemaText>(?<=')public(?='))",
            // The last alternative is the default value of a setting.
            "(?<fixed>\\b(?:" + FIXED + ")\\b|, ''\\), 'outbox'\\))",
            "(?<global>\\b(?:" + GLOBAL + ")\\b)",
            "(?<tableText>(?<=')(?:out|in)box\\w*(?='))",
            "\\b(?:out|in)box_\\w+|(?<=RENAME TO )outbox\\b"));

    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.-]+");

    private ScriptRenderer() {}

    static SqlScript rename(SqlScript script, PipelineNames names) {
        if (names.equals(PipelineNames.STANDARD)) {
            return script;
        }
        boolean isInbox = script.name().contains("inbox");
        Matcher name = NAME.matcher(script.text());
        String text = name.replaceAll(match -> Matcher.quoteReplacement(replacement(name, names, isInbox)));
        text = withName(text, "outbox.slot_name", names.slot());
        text = withName(text, "outbox.publication_name", names.publication());
        text = withName(text, "outbox.message_prefix", names.name());
        text = withName(text, "outbox.topic_prefix", names.eventTopicPrefix());
        return new SqlScript(script.name(), text);
    }

    /**
     * Sets a default that derives from the pipeline's name. An installed value takes precedence, except in scripts before 0.4.0,
     * which read none.
     */
    private static String withName(String text, String setting, String value) {
        String installedOr = "->> '" + setting.substring("outbox.".length()) + "', '";
        return text.contains(installedOr)
                ? withHeader(text.replaceAll(Pattern.quote(installedOr) + "[^']*", installedOr + value), setting, value)
                : withDefault(text, setting, value);
    }

    /** Changes the default of a setting, in the code and in the script's header. A session can still override it. */
    static String withDefault(String text, String setting, String value) {
        if (!PLAIN_VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("The value '" + value + "' of " + setting
                    + " cannot be written into a script. Use letters, digits, dots, hyphens and underscores.");
        }
        String read = "current_setting('" + setting + "', true)";
        String readOr = "coalesce(nullif(" + read + ", ''), '";
        return withHeader(
                text.replaceAll(Pattern.quote(readOr) + "[^']*'\\)|" + Pattern.quote(read), readOr + value + "')"),
                setting,
                value);
    }

    private static String withHeader(String text, String setting, String value) {
        return text.replaceAll(
                "(?m)^(-- +" + Pattern.quote(setting) + " *) (\\S+) \\(default\\)",
                "$1 " + value + " (default); standard: $2");
    }

    private static String replacement(Matcher name, PipelineNames names, boolean isInbox) {
        String found = name.group();
        TableName table = isInbox ? names.inbox() : names.outbox();
        if (name.group("qualified") != null) {
            return table.replaceStandardNames(found, isInbox);
        }
        if (name.group("home") != null) {
            return TableName.quote(Home.own(table).schema());
        }
        if (name.group("schema") != null) {
            return TableName.quote(table.schema());
        }
        if (name.group("schemaText") != null) {
            return table.schema();
        }
        if (name.group("fixed") != null) {
            return found;
        }
        if (name.group("global") != null) {
            return names.prefixed(found);
        }
        String renamed = table.table() + found.replaceFirst("(?:out|in)box", "");
        return name.group("tableText") != null || renamed.equals(found) ? renamed : TableName.quote(renamed);
    }
}
