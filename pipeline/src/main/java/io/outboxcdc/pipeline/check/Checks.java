package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The list of checks that {@code outboxctl} and the monitor share. */
public final class Checks {

    /** The connector's name belongs to a pipeline that reads another database or slot. */
    public static final String NAME_TAKEN = "CONNECTOR_NAME_TAKEN";

    /** The facts were read from another database than the connector's. */
    public static final String OTHER_DATABASE = "DATABASE_MISMATCH";

    /** Starting the connector now would let new events overtake those of the former slots. */
    public static final String CUTOVER_PENDING = "SHARD_CUTOVER_PENDING";

    /** Another shard of the pipeline has no connector. */
    public static final String SHARD_WITHOUT_CONNECTOR = "SHARD_WITHOUT_CONNECTOR";

    private Checks() {}

    /** Runs every check for which the facts are known. */
    public static List<Problem> run(Pipeline pipeline, Facts facts) {
        Findings out = new Findings(new ArrayList<>(), "connector " + facts.name());
        if (pipeline.configured()) {
            new SettingChecks(pipeline, facts, out).run();
            CaptureChecks.run(pipeline, facts, out);
            SecretRules.run(pipeline, facts, out);
            ConverterChecks.run(pipeline, facts, out);
            ConnectorChecks.run(pipeline, facts, out);
            KafkaChecks.run(pipeline, facts, out);
            SafeguardChecks.run(pipeline, facts, out);
            TransformChecks.run(pipeline, facts, out);
        }
        facts.database().ifPresent(catalog -> database(pipeline, facts, catalog, out));
        ShardChecks.run(pipeline, facts, out);
        return out.all().stream().distinct().toList();
    }

    /** The checks that apply to a server even without a pipeline. */
    public static List<Problem> run(ServerSettings server) {
        Findings out = new Findings(new ArrayList<>(), "server");
        ServerChecks.run(server, /* mayDropSlot= */ false, out);
        return out.all();
    }

    private static void database(Pipeline pipeline, Facts facts, Catalog catalog, Findings out) {
        String database = pipeline.settings()
                .resolved("database.dbname", catalog.database())
                .orElse(catalog.database());
        if (!database.equals(catalog.database())) {
            out.error(
                    OTHER_DATABASE,
                    "the connector reads database " + database + ", but " + catalog.database() + " was checked",
                    "Correct the JDBC URL or database.dbname.");
        }
        Stream.of("slot.name", "publication.name", "plugin.name", Pipeline.TABLES)
                .filter(pipeline.settings()::isReference)
                .forEach(key -> out.info(
                        "NOT_CHECKED", "a config provider supplies " + key, "Spell the value out to have it checked."));
        List<CatalogTable> ofRelay =
                catalog.tables().stream().filter(CatalogTable::ofRelay).toList();
        for (CatalogTable table : ofRelay) {
            String problem = "the polling relay publishes table " + table.id().unquoted() + " and deletes its rows";
            out.on("table " + table.id().unquoted())
                    .error(
                            "TABLE_OF_RELAY",
                            problem,
                            "Follow docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc.");
        }
        // The relay needs no slot or publication, and advice to create them would only retain WAL.
        if (ofRelay.isEmpty() || !ofRelay.equals(catalog.tables())) {
            ServerChecks.run(pipeline, catalog, out.on("server"));
            TableChecks.run(pipeline, catalog, out);
            pipeline.publication().ifPresent(name -> new PublicationChecks(pipeline, facts, name).run(catalog, out));
            SlotChecks.run(pipeline, facts, catalog, out);
        }
    }
}
