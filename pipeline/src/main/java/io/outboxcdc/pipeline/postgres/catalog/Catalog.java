package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A pipeline's objects in one database. An object is empty when it does not exist or the pipeline does not name it.
 *
 * @param tables the outbox tables
 * @param missingTables outbox tables that are named and do not exist
 * @param shards empty unless the pipeline has shards
 */
public record Catalog(
        String database,
        String encoding,
        ServerSettings server,
        List<CatalogTable> tables,
        List<TableName> missingTables,
        Optional<Publication> publication,
        Optional<ReplicationSlot> slot,
        Optional<Role> role,
        List<ShardPublication> shards) {

    /**
     * The publication.
     *
     * @param operations any of insert, update, delete and truncate
     * @param tables the names of its tables; empty when it publishes a whole schema or database
     * @param youngerThanSlot whether it was created or altered after the slot's position
     * @param ageUnknown whether other slots or transactions of the server make that impossible to tell
     */
    public record Publication(
            long oid,
            List<String> operations,
            boolean viaRoot,
            Optional<Set<String>> tables,
            boolean youngerThanSlot,
            boolean ageUnknown) {

        public Publication(
                long oid,
                List<String> operations,
                boolean viaRoot,
                Optional<Set<String>> tables,
                boolean youngerThanSlot) {
            this(oid, operations, viaRoot, tables, youngerThanSlot, false);
        }
    }

    /** The connector's login. */
    public record Role(String name, boolean canLogIn, boolean canReplicate, boolean atConnectionLimit) {}

    /** Why a connector that is not connected cannot log in, if it is for lack of a free connection. */
    public Optional<String> whyNoConnection() {
        if (server.connectionsTaken()) {
            return Optional.of("PostgreSQL has no free connection for it (max_connections)");
        }
        return role.filter(Role::atConnectionLimit)
                .map(full -> "its role " + full.name() + " is at its CONNECTION LIMIT");
    }
}
