package io.outboxcdc.sql;

import io.outboxcdc.sql.internal.task.OutboxName;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The names of one pipeline. Roles, slots and topics are visible across a whole server or cluster, so they derive from the
 * pipeline's name.
 *
 * @param name also the connector's name and its {@code topic.prefix}
 */
public record PipelineNames(String name, TableName outbox, TableName inbox) {

    /** The characters allowed in a name. They need no escaping in the scripts' nested string literals and format strings. */
    private static final Pattern IDENTIFIER = Pattern.compile("(?! )[\\p{L}\\p{N}_ -]+(?<! )");

    private static final int MAX_SCHEMA_BYTES = 63;

    /** Leaves room for the longest suffix within PostgreSQL's 63 bytes. */
    private static final int MAX_TABLE_BYTES = 40;

    /** The names in the scripts and connector files as shipped. */
    public static final PipelineNames STANDARD = of("outbox");

    public PipelineNames {
        new OutboxName(name).problem().ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        requireInstallable(outbox);
        requireInstallable(inbox);
        if (outbox.equals(inbox) || outbox.equals(inbox.related("message"))) {
            throw new IllegalArgumentException("The inbox already uses the table " + outbox + ". Choose another name.");
        }
    }

    /**
     * A pipeline with the tables {@code public.outbox} and {@code public.inbox}.
     *
     * @throws IllegalArgumentException when the name cannot be part of role, slot and topic names
     */
    public static PipelineNames of(String name) {
        return new PipelineNames(name, TableName.OUTBOX, TableName.INBOX);
    }

    /** The same pipeline with another outbox table. */
    public PipelineNames withOutbox(TableName table) {
        return new PipelineNames(name, table, inbox);
    }

    /** The same pipeline with another inbox table. */
    public PipelineNames withInbox(TableName table) {
        return new PipelineNames(name, outbox, table);
    }

    /** The outbox role {@code owner}, {@code writer}, {@code cdc}, {@code monitor} or {@code relay}. Needs no quotes. */
    public String role(String kind) {
        return prefixed("outbox_" + kind);
    }

    /** The inbox role {@code owner} or {@code consumer}. Needs no quotes. */
    public String inboxRole(String kind) {
        return prefixed("inbox_" + kind);
    }

    /** The replication slot. */
    public String slot() {
        return prefixed("outbox");
    }

    /** The publication. */
    public String publication() {
        return slot();
    }

    /** What precedes the aggregate type in a topic name. */
    public String eventTopicPrefix() {
        return new OutboxName(name).eventTopicPrefix();
    }

    /** The topic for rows that cannot be routed. */
    public String deadLetterTopic() {
        return new OutboxName(name).deadLetterTopic();
    }

    String prefixed(String standardName) {
        return new OutboxName(name).prefixed(standardName);
    }

    private static void requireInstallable(TableName table) {
        requireIdentifier("schema", table.schema(), MAX_SCHEMA_BYTES);
        requireIdentifier("table", table.table(), MAX_TABLE_BYTES);
        if (table.schema().startsWith("pg_")) {
            throw new IllegalArgumentException(
                    "The schema name '" + table.schema() + "' is invalid. PostgreSQL reserves the prefix pg_.");
        }
    }

    private static void requireIdentifier(String kind, String identifier, int maxBytes) {
        if (identifier.getBytes(StandardCharsets.UTF_8).length > maxBytes
                || !IDENTIFIER.matcher(identifier).matches()) {
            throw new IllegalArgumentException("The " + kind + " name '" + identifier + "' is not supported. Use up to "
                    + maxBytes + " bytes of letters, digits, underscores, hyphens and inner spaces.");
        }
    }
}
