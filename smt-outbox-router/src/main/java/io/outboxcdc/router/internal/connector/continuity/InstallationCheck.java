package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.connector.continuity.RegistryTables.Names;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.apache.kafka.common.config.ConfigException;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Refuses settings that contradict what is installed in the database, because a plain PUT bypasses the checks of {@code outboxctl
 * deploy}. It refuses only what is certain to fail or to skip events, and changes nothing. The tools of every release treat a
 * {@link ConfigException} as permanent.
 */
record InstallationCheck(Session session, StreamSettings settings, CaptureSettings capture, RegistryTables registry) {

    static final String MOVE_PAGE = "docs/how-to/move-to-a-new-slot.md";

    private static final String PLUGIN = "SELECT plugin FROM pg_replication_slots WHERE slot_name = ?";

    private static final String OTHER_DATABASE =
            "SELECT database FROM pg_replication_slots WHERE slot_name = ? AND database <> current_database()";

    /** A shard's own slot comes first. A copy of a database on the same server lists its original's slots, which are not its own. */
    private static final String INSTALLED = """
            SELECT slot_name FROM %s r LEFT JOIN pg_replication_slots s USING (slot_name)
            WHERE s.slot_name IS NULL OR database = current_database()
            ORDER BY publication_name <> ?, 1""";

    private static final String PUBLISHED = "SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = ?";

    /** Without a lock on any table, unlike {@link #PUBLISHED}. */
    private static final String ALL_TABLES = """
            SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p') AND nspname NOT IN ('pg_catalog', 'information_schema')""";

    /** For a usable slot, before anything reads it. */
    void beforeReading(Optional<SlotRow> registration) throws SQLException {
        for (String plugin : session.list(PLUGIN, row -> row.getString(1), settings.slot())) {
            if (!plugin.equals(capture.plugin())) {
                throw new ConfigException("plugin.name is %s, but slot %s uses %s. Set plugin.name to %3$s."
                        .formatted(capture.plugin(), settings.slot(), plugin));
            }
        }
        if (registration.isEmpty() || !settings.pgoutput()) {
            return;
        }
        String installed = registration.get().publication();
        if (!installed.equals(settings.publication()) && !canReplace(installed)) {
            throw new ConfigException(
                    "publication.name is %s, which would skip events of slot %s. Set publication.name to the installed value, %s."
                            .formatted(settings.publication(), settings.slot(), installed));
        }
        for (Names outbox : registry.outboxes()) {
            if (!settings.captures().test(outbox.table()) && isOwn(outbox) && !capturesAnything()) {
                throw new ConfigException(
                        "With %s, the connector captures no table, and would skip the events of slot %s. Include the installed outbox, %s."
                                .formatted(capture.filters(), settings.slot(), outbox.table()));
            }
        }
    }

    /** For a slot that Debezium is about to create. It would lack the events that wait in an installed slot without a reader. */
    void beforeCreating(boolean standby, String kafkaCluster) throws SQLException {
        List<String> elsewhere = session.list(OTHER_DATABASE, row -> row.getString(1), settings.slot());
        if (!elsewhere.isEmpty()) {
            throw new ConfigException(
                    "slot.name is %s, which belongs to database %s. Correct database.dbname, or choose another slot.name."
                            .formatted(settings.slot(), elsewhere.get(0)));
        }
        for (Names outbox : registry.outboxes()) {
            if (!captures(outbox.table())) {
                continue;
            }
            for (String slot : session.list(
                    INSTALLED.formatted(outbox.slots()), row -> row.getString(1), settings.publication())) {
                // A standby's copy of a slot is never active.
                if (wasLastReader(slot, kafkaCluster) || (!standby && isInactive(slot))) {
                    throw beside(slot, outbox.table());
                }
            }
        }
    }

    /** For a slot that is neither present nor registered, while the offset is from the slot {@code former}. */
    ConfigException renamed(String former) {
        return new ConfigException(
                "slot.name is %s, which does not exist, but the stored offset is from slot %s. Set slot.name to %2$s, or see %s."
                        .formatted(settings.slot(), former, MOVE_PAGE));
    }

    private ConfigException beside(String installed, TableId outbox) {
        return new ConfigException(
                ("slot.name is %s, which does not exist and would skip the undelivered events of %s. Set slot.name to the installed"
                                + " slot %s, or see %s. For a second connector, create its slot first:"
                                + " SELECT pg_create_logical_replication_slot('%1$s', '%s')")
                        .formatted(settings.slot(), outbox, installed, MOVE_PAGE, capture.plugin()));
    }

    /** If so, the slot has no other reader, even while the WAL sender of this connector's last task still holds it. */
    private boolean wasLastReader(String slot, String kafkaCluster) throws SQLException {
        return registry.read(session, slot)
                .flatMap(SlotRow::receipt)
                .filter(receipt -> receipt.connector().equals(settings.connector()))
                .filter(receipt -> receipt.cluster().equals(kafkaCluster))
                .isPresent();
    }

    private boolean isInactive(String slot) throws SQLException {
        return new ServerReader(session)
                .releasedSlot(slot)
                .filter(found -> !found.active())
                .isPresent();
    }

    /**
     * Whether the connector's publication can stand in for the installed one. One that Debezium has yet to create or extend cannot,
     * because PostgreSQL decodes each row with the publication as it was when the row was written.
     */
    private boolean canReplace(String installed) throws SQLException {
        String base = ShardNames.base(settings.publication());
        boolean ofAnotherShard = !base.equals(settings.publication()) && base.equals(ShardNames.base(installed));
        return !ofAnotherShard
                && publicationExists()
                && (capture.mayWantMessages()
                        || published().stream().anyMatch(table -> isOutbox(table) || isIncluded(table)));
    }

    private boolean capturesAnything() throws SQLException {
        return capture.mayWantMessages()
                || (capture.addsTables(publicationExists()) ? tables(ALL_TABLES) : published())
                        .stream().anyMatch(this::isIncluded);
    }

    /** Without an include list, a connector that creates its publication may be meant for other tables. */
    private boolean captures(TableId outbox) throws SQLException {
        return isIncluded(outbox)
                && (published().contains(outbox) || (capture.listsTables() && capture.addsTables(publicationExists())));
    }

    private boolean isIncluded(TableId table) {
        return settings.captures().test(table);
    }

    private boolean isOutbox(TableId table) {
        return registry.outboxes().stream().anyMatch(outbox -> outbox.table().equals(table));
    }

    private boolean isOwn(Names outbox) throws SQLException {
        return new RegistryTables(List.of(outbox))
                .read(session, settings.slot())
                .isPresent();
    }

    private boolean publicationExists() throws SQLException {
        return !session.list("SELECT FROM pg_publication WHERE pubname = ?", row -> true, settings.publication())
                .isEmpty();
    }

    private List<TableId> published() throws SQLException {
        return tables(PUBLISHED, settings.publication());
    }

    private List<TableId> tables(String sql, Object... parameters) throws SQLException {
        return session.list(sql, row -> new TableId(null, row.getString(1), row.getString(2)), parameters);
    }
}
