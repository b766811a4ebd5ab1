package io.outboxcdc.stack.sql;

import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks a database against the shipped connector configuration. Reports only the codes of {@link Finding.Code}.
 *
 * @deprecated use {@code outboxctl deploy --dry-run}, which checks any configuration
 */
@Deprecated
public final class OutboxPreflight {

    private OutboxPreflight() {}

    /** Returns all findings; if there are none, a connector can start. It only reads, and needs no privileges. */
    public static List<Finding> check(Connection connection, OutboxTarget target) throws SQLException {
        Pipeline pipeline = target.pipeline();
        Catalog catalog = new CatalogReader(connection).read(pipeline, target.tableId());
        return Checks.run(pipeline, Facts.none("outbox").with(catalog)).stream()
                .flatMap(found -> Stream.of(Finding.Code.values())
                        .filter(code -> code.name().equals(found.code()))
                        .map(code -> new Finding(code, found.object(), found.problem(), found.fix())))
                .filter(finding -> finding.code() != Finding.Code.SLOT_ACTIVE || !target.slotMayBeActive())
                .toList();
    }

    /** Whether the polling relay publishes the outbox: then it needs no maintenance, and no connector may read it. */
    public static boolean isOfRelay(Connection connection, OutboxTarget target) throws SQLException {
        return new CatalogReader(connection).isOfRelay(target.tableId());
    }
}
