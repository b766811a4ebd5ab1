package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/** A connector's tables, and whether they can be audited. */
record AuditScope(Pipeline pipeline, List<MappedTable> tables, OutboxStores stores) {

    private static final String BYTES = """
            SELECT coalesce(sum(pg_relation_size(relid)), pg_relation_size(?::regclass)) FROM pg_partition_tree(?::regclass)""";

    private static final String MISSING_GRANT = """
            SELECT format('GRANT %s TO %s', audit.relowner::regrole, upkeep.relowner::regrole) FROM pg_class audit, pg_class upkeep
            WHERE audit.oid = ?::regclass AND upkeep.oid = to_regclass(?) AND NOT pg_has_role(upkeep.relowner, audit.relowner, 'USAGE')""";

    static AuditScope read(Connection connection, Pipeline pipeline, Predicate<String> acceptsFilter)
            throws SQLException {
        if (pipeline.routers().isEmpty()) {
            throw new CannotAuditException("the connector has no outbox router");
        }
        List<MappedTable> tables = OutboxTables.of(Optional.of(pipeline)).selectedIfAny(connection);
        if (tables.isEmpty()) {
            throw new CannotAuditException(AuditFacts.TABLE_FREE);
        }
        return new AuditScope(
                pipeline,
                tables.stream()
                        .map(table -> table.withRowFilter(
                                table.rowFilter().filter(filter -> acceptsFilter.test(filter.text()))))
                        .toList(),
                new OutboxStores(connection));
    }

    List<TableName> ids() {
        return MappedTable.ids(tables);
    }

    /** Where the audit is stored. */
    AuditFindingsTable findings(String name) throws SQLException {
        Optional<TableName> found = AuditReading.home(stores, ids(), name);
        if (found.isEmpty()) {
            throw new CannotAuditException(AuditReading.whyNoHome(stores, ids()));
        }
        AuditFindingsTable findings =
                new AuditFindingsTable(found.get(), stores.of(found.get()).home(), name);
        for (SupportingTable kind : List.of(AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT)) {
            TableName table = new TableName(findings.tables().schema(), kind.nameBeside(findings.home()));
            if (pipeline.excludedBy(table).isEmpty()
                    && Sql.isTrue(
                            stores.connection(),
                            "EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = ? AND tablename = ? AND pubname = coalesce(?, pubname))",
                            table.schema(),
                            table.table(),
                            pipeline.publication().orElse(null))) {
                throw new CannotAuditException(
                        "the connector would capture " + table.unquoted() + "; set its table.include.list");
            }
        }
        return findings;
    }

    void requireAuditable(Connection connection) throws SQLException {
        if (MappedTable.idsMayClash(tables)) {
            throw new CannotAuditException("several outbox tables can have the same event id");
        }
        for (String key : pipeline.settings().raw().keySet()) {
            if (key.matches("transforms\\.[^.]+\\.route\\..*")
                    && pipeline.settings().isReference(key)) {
                throw new CannotAuditException("a config provider supplies " + key);
            }
        }
        for (MappedTable table : tables) {
            if (stores.of(table.id()).table(SupportingTable.SHARD).exists()
                    && new CatalogReader(connection).isOfRelay(table.id())) {
                throw new CannotAuditException(AuditFacts.RELAYED);
            }
            Optional<String> hidden = AuditReading.hiddenRows(connection, table.id(), RowSecurity.Tables.FOR_AUDIT);
            if (hidden.isPresent()) {
                throw new CannotAuditException(hidden.get());
            }
        }
    }

    /** Why the retention of an outbox does not wait for the audit. */
    Optional<String> retentionProblem(AuditStore store) throws SQLException {
        for (TableName outbox : ids()) {
            List<String> fix = Sql.texts(
                    store.connection(),
                    MISSING_GRANT,
                    store.table(AUDIT_STATE),
                    stores.of(outbox).home().sql(UPKEEP));
            if (!fix.isEmpty()) {
                return Optional.of(
                        "the retention of " + outbox.unquoted() + " cannot read the audit's tables; run " + fix.get(0));
            }
        }
        return Optional.empty();
    }

    long bytes(Connection connection) throws SQLException {
        long bytes = 0;
        for (TableName table : ids()) {
            bytes += Sql.number(connection, BYTES, table.sql(), table.sql());
        }
        return bytes;
    }

    /** Whether the database sets the rows' creation times, at least by default. */
    boolean hasServerTimes() {
        return tables.stream()
                .allMatch(table -> table.timeColumn()
                        .filter(time -> MappedTable.hasTimeZone(time) && time.hasDefault())
                        .isPresent());
    }

    /**
     * Whether duplicates are faults. That needs exactly-once delivery and UUIDs, because another pipeline that writes the same
     * topic may reuse other ids.
     */
    boolean forbidsDuplicates() {
        return pipeline.requiresExactlyOnce() && tables.stream().allMatch(MappedTable::hasUuids);
    }
}
