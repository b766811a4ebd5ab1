package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.BoundedCache;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/** Classifies Connect records as {@link Change}s. Its only state is a schema cache. Thread-safe. */
public final class ChangeReader {

    /** A table has one schema until it is altered. Rereading old changes can add a few more. */
    private static final int SCHEMA_CACHE_SIZE = 256;

    private static final int TABLE_CACHE_SIZE = 1_000;

    private static final Change NOT_OURS = new Change.NotOurs();

    /** Debezium reports an UPDATE of the primary key as a delete and an insert, and sets this header on the insert. */
    private static final String OLD_KEY = "__debezium.oldkey";

    private final Settings settings;
    private final SourceCatalog catalog;
    private final BoundedCache<TableName, Boolean> outboxes = new BoundedCache<>(TABLE_CACHE_SIZE);
    private final @Nullable MessageReader messages;
    private final BoundedCache<SchemaIdentity, Envelope> envelopes = new BoundedCache<>(SCHEMA_CACHE_SIZE);
    private volatile @Nullable LastSeen last;

    /** Schemas are compared by identity: the connector hands out the same object until the table changes. */
    private record SchemaIdentity(Schema schema) {

        @Override
        @SuppressWarnings("ReferenceEquality") // Comparing schemas field by field is slow.
        public boolean equals(Object other) {
            return other instanceof SchemaIdentity identity && identity.schema == schema;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(schema);
        }
    }

    private record LastSeen(Schema schema, Envelope envelope) {}

    public ChangeReader(Settings settings, SourceCatalog catalog) {
        this.catalog = catalog;
        this.settings = settings;

        this.messages = settings.messagePrefix()
                .map(prefix -> new MessageReader(prefix, settings.columns()))
                .orElse(null);
    }

    /**
     * Classifies a record.
     *
     * @throws DataException if the record looks like a change of the outbox and cannot be read as one
     */
    public Change read(ConnectRecord<?> record) {
        if (record.value() == null) {
            return tombstone(record);
        }
        if (!Envelope.isChange(record.valueSchema())) {
            return message(record);
        }
        if (!(record.value() instanceof Struct change)) {
            throw new DataException("Record with schema " + record.valueSchema().name() + " holds a "
                    + record.value().getClass().getName()
                    + " instead of a Struct. Put the router before transforms that convert records.");
        }
        Envelope envelope = envelope(change.schema());
        return isOutbox(envelope, change) && !envelope.isSignal(change, settings.columns(), catalog)
                ? outboxChange(record, envelope, change)
                : NOT_OURS;
    }

    /**
     * Reads an insert that was held. It remains an event even if its table or columns no longer match the settings.
     *
     * @param heldWith the column settings at that time, if they are known
     */
    public OutboxEvent readHeld(ConnectRecord<?> record, Optional<Settings.Columns> heldWith) {
        Struct change = (Struct) record.value();
        Envelope envelope = envelope(change.schema());
        Struct row = Objects.requireNonNull(envelope.after(change));
        OutboxTable table = envelope.heldOutbox(
                change,
                row,
                settings.columns(),
                heldWith,
                () -> envelope.table(change).flatMap(name -> catalog.columns(record, name)));
        return new OutboxEvent(table, row, envelope, change);
    }

    private Change message(ConnectRecord<?> record) {
        return messages != null
                        && MessageReader.isMessage(record.valueSchema())
                        && record.value() instanceof Struct change
                ? messages.read(envelope(change.schema()), change).orElse(NOT_OURS)
                : NOT_OURS;
    }

    private boolean isOutbox(Envelope envelope, Struct change) {
        if (settings.tables().isEmpty()) {
            return true;
        }
        TableName table = envelope.table(change)
                .orElseThrow(() -> new DataException(
                        "Cannot determine the table of a change record: neither its source block nor its schema name "
                                + change.schema().name() + " names one. Remove " + RouterOption.TABLES.key
                                + " if only the outbox is captured."));
        return isListed(table);
    }

    private boolean isListed(TableName table) {
        return outboxes.get(
                table,
                name -> settings.tables().stream()
                        .anyMatch(pattern -> pattern.matcher(name.toString()).matches()));
    }

    private Change outboxChange(ConnectRecord<?> record, Envelope envelope, Struct change) {
        String operation = envelope.operation(change);
        return switch (operation) {
            case "c" ->
                settings.stockCompatible() || record.headers().lastWithName(OLD_KEY) == null
                        ? event(record, envelope, change)
                        : new Change.OfOutbox(DropRule.UPDATE, id(envelope.after(change)));
            case "r" ->
                settings.snapshotEvents() == Choice.SnapshotEvents.ROUTE
                        ? event(record, envelope, change)
                        : new Change.OfOutbox(DropRule.SNAPSHOT, Optional.empty());
            case "u" -> new Change.OfOutbox(DropRule.UPDATE, id(envelope.after(change)));
            case "d" -> new Change.OfOutbox(DropRule.DELETE, Optional.empty());
            case "t" -> new Change.OfOutbox(DropRule.TRUNCATE, Optional.empty());
            case "m" -> NOT_OURS;
            default ->
                throw new DataException("Change record of table "
                        + envelope.position(change).tableOrUnknown() + " has the unknown operation '" + operation
                        + "'; expected c, r, u, d, t or m.");
        };
    }

    private OutboxEvent event(ConnectRecord<?> record, Envelope envelope, Struct change) {
        Struct row = envelope.after(change);
        if (row == null) {
            throw new DataException("Change record of table "
                    + envelope.position(change).tableOrUnknown()
                    + " has no row in after. Put the router before transforms that unwrap change records.");
        }
        return new OutboxEvent(envelope.outbox(row, settings.columns(), record, catalog), row, envelope, change);
    }

    private Change tombstone(ConnectRecord<?> record) {
        if (settings.tables().isEmpty()) {
            return new Change.OfOutbox(DropRule.TOMBSTONE, Optional.empty());
        }
        // A tombstone has no source block; its key's schema and its topic are named after the table.
        Schema key = record.keySchema();
        String keyName = key == null ? null : key.name();
        Optional<TableName> table = keyName != null && keyName.endsWith(".Key")
                ? TableName.lastPartsOf(keyName.substring(0, keyName.length() - ".Key".length()))
                : TableName.lastPartsOf(record.topic());
        return table.filter(this::isListed).isPresent()
                ? new Change.OfOutbox(DropRule.TOMBSTONE, Optional.empty())
                : NOT_OURS;
    }

    private Optional<String> id(@Nullable Struct row) {
        return row == null || row.schema().field(settings.columns().id()) == null
                ? Optional.empty()
                : Optional.ofNullable(row.getWithoutDefault(settings.columns().id()))
                        .map(String::valueOf);
    }

    @SuppressWarnings("ReferenceEquality") // Debezium reuses a table's schema instance.
    private Envelope envelope(Schema schema) {
        LastSeen seen = last;
        if (seen != null && seen.schema == schema) {
            return seen.envelope;
        }
        Envelope envelope = envelopes.get(new SchemaIdentity(schema), identity -> new Envelope(identity.schema));
        last = new LastSeen(schema, envelope);
        return envelope;
    }
}
