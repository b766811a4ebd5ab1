package io.outboxcdc.health.verdict;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.model.SlotNames;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** Kafka Connect is unavailable, and the database does not show which slot and publication the connector reads. */
public final class UnidentifiedPipeline extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient List<Stage> stages;
    private final transient List<Problem> warnings;

    private UnidentifiedPipeline(String connector, List<Stage> stages, List<Problem> warnings) {
        super("Cannot read the slot and publication of connector " + connector
                + ". Check Kafka Connect and --connect-url. Meanwhile, slot-monitor --once shows every slot.");
        this.stages = stages;
        this.warnings = warnings;
    }

    /** Throws unless the database has a pipeline with the names that the request would assume. */
    static void requireEvidence(StatusRequest request, String connectFailure) {
        Stage database;
        List<Problem> warnings = List.of();
        try (Connection connection = request.database().connect(DatabaseAddress.BRIEF)) {
            if (hasEvidence(connection, request)) {
                return;
            }
            database = new Stage(
                    "Database",
                    Health.HEALTHY,
                    "PostgreSQL " + connection.getMetaData().getDatabaseMajorVersion());
            warnings = InactiveSlots.findings(request.database(), List.of(), any -> true);
        } catch (SQLException e) {
            database = new Stage("Database", Health.UNKNOWN, SqlErrors.firstLine(e));
        }
        List<Stage> stages = List.of(
                database,
                new Stage("Slot", Health.UNKNOWN, "needs the connector's configuration"),
                new Stage("Connector", Health.UNKNOWN, connectFailure),
                new Stage("Topics", Health.UNKNOWN, "needs the connector's configuration"));
        throw new UnidentifiedPipeline(request.connector(), stages, warnings);
    }

    /** The stages, starting with the database's. */
    public List<Stage> stages() {
        return stages;
    }

    public List<Problem> warnings() {
        return warnings;
    }

    /** A slot counts with a publication of its name, or if an outbox has registered it. Only then can it be called missing. */
    private static boolean hasEvidence(Connection connection, StatusRequest request) throws SQLException {
        CatalogReader catalog = new CatalogReader(connection);
        TableName assumed = TableName.parse(request.table().orElse(ConnectorSearch.DEFAULT));
        List<String> names = request.slot().or(() -> SlotNames.usualSlot(request.connector())).stream()
                .toList();
        for (String slot : new ShardReader(connection).slots(names)) {
            boolean known = request.slot().isPresent() || catalog.slot(slot).isPresent();
            if (known && Sql.hasRows(connection, "SELECT FROM pg_publication WHERE pubname = ?", slot)) {
                return true;
            }
            for (TableName table : Stream.concat(Stream.of(assumed), catalog.publishedTables(slot).stream())
                    .toList()) {
                if (SlotRegistrations.read(connection, table, slot).isPresent()) {
                    return true;
                }
            }
        }
        return request.connector().equals(ConnectorSearch.DEFAULT) && catalog.isOfRelay(assumed);
    }
}
