package io.outboxcdc.pipeline.postgres.catalog;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * Catalog queries. They need no privileges and wait for no table lock, which rules out {@code to_regclass},
 * {@code pg_partition_tree} and {@code pg_publication_tables}.
 */
final class CatalogSql {

    static final String PUBLISHED = """
            SELECT nspname, relname FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid
            JOIN pg_class c ON c.oid = prrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE pubname = ? ORDER BY c.oid
            """;

    /** One row with all that a pipeline has once. The columns of a missing publication or role are NULL. */
    static final String PIPELINE = """
            SELECT current_setting('server_encoding') AS encoding, ARRAY(SELECT pubname::text FROM pg_publication) AS publications,
                p.oid, p.pubviaroot, p.puballtables OR EXISTS (SELECT FROM schemas) AS wildcard,
                ARRAY(SELECT o FROM unnest('{insert,update,delete,truncate}'::text[]) o
                    WHERE to_jsonb(p) ->> ('pub' || o) = 'true') AS operations,
                ARRAY(SELECT c.relname::text FROM members m JOIN pg_class c ON c.oid = m.prrelid WHERE m.prpubid = p.oid) AS tables,
                (SELECT age(p.xmin) BETWEEN 0 AND age(catalog_xmin) FROM pg_replication_slots
                    WHERE slot_name = ? AND database = current_database()) AS younger,
                r.rolname, r.rolcanlogin, r.rolreplication OR r.rolsuper OR EXISTS (
                    SELECT FROM pg_roles m WHERE m.rolname = 'rds_replication' AND pg_has_role(r.oid, m.oid, 'MEMBER')) AS replicates,
                r.rolconnlimit >= 0 AND NOT r.rolsuper AND r.rolconnlimit <= (
                    SELECT count(*) FROM pg_stat_activity WHERE usesysid = r.oid AND backend_type IS DISTINCT FROM 'walsender') AS at_limit
            FROM (SELECT) AS one LEFT JOIN pub p ON true LEFT JOIN pg_roles r ON r.rolname = ?
            """;

    /** Precedes {@link #RELATIONS}, and selects every table. */
    static final String ALL_TABLES = ", selected AS (SELECT * FROM pg_class)";

    /**
     * Precedes {@link #RELATIONS}, and selects tables and their ancestors by name, or by a prefix that ends in a percent sign.
     * Debezium ignores case, but the catalog's index does not, so this extends each existing spelling by one letter at a time.
     * OFFSET 0 keeps the planner from replacing index lookups with a scan.
     */
    static final String NAMED_TABLES = """
            , spelling (prefix, rest) AS (
                SELECT '' COLLATE "C", unnest(?::text[]) COLLATE "C"
                UNION
                SELECT longer, substr(rest, 2)
                FROM spelling, LATERAL (VALUES (prefix || lower(left(rest, 1))), (prefix || upper(left(rest, 1)))) AS v (longer)
                WHERE rest <> ''
                    AND starts_with((SELECT relname FROM pg_class WHERE relname >= longer::name ORDER BY relname LIMIT 1), longer)),
            matching (name, prefix, rest) AS (
                SELECT prefix::name, prefix, rest FROM spelling WHERE rest IN ('', '%')
                UNION ALL
                SELECT relname, prefix, rest
                FROM matching, LATERAL (SELECT relname FROM pg_class WHERE relname > name ORDER BY relname LIMIT 1) AS following
                WHERE rest = '%' AND starts_with(relname, prefix)),
            ancestry (oid) AS (
                SELECT oid FROM pg_class WHERE relname = ANY (ARRAY(SELECT name FROM matching))
                UNION
                SELECT inhparent FROM ancestry, LATERAL (SELECT inhparent FROM pg_inherits WHERE inhrelid = ancestry.oid OFFSET 0) i),
            selected AS (SELECT * FROM pg_class WHERE oid = ANY (ARRAY(SELECT oid FROM ancestry)))
            """;

    /** The selected tables, each with its partitions. */
    static final String RELATIONS = """
            , tree AS (
                SELECT oid, relname, relnamespace, relkind, relpersistence, ARRAY[oid] AS path, ARRAY[relnamespace] AS namespaces
                FROM selected WHERE relkind IN ('r', 'p') AND NOT relispartition AND relpersistence <> 't'
                UNION ALL
                SELECT c.oid, c.relname, c.relnamespace, c.relkind, c.relpersistence, t.path || c.oid, t.namespaces || c.relnamespace
                FROM tree t, LATERAL (SELECT * FROM pg_class
                    WHERE oid = ANY (ARRAY(SELECT inhrelid FROM pg_inherits WHERE inhparent = t.oid)) OFFSET 0) c
                WHERE t.relkind = 'p' AND c.relispartition)
            SELECT t.path[1] AS root, n.nspname, t.relname, t.relkind = 'p' AS partitioned, t.relpersistence = 'p' AS logged,
                (SELECT puballtables FROM pub) OR t.namespaces && ARRAY(SELECT pnnspid FROM schemas)
                    OR t.path && ARRAY(SELECT prrelid FROM members JOIN pub ON prpubid = pub.oid) AS published
            FROM tree t JOIN pg_namespace n ON n.oid = t.relnamespace
            WHERE n.nspname NOT IN ('pg_catalog', 'information_schema')
            ORDER BY cardinality(t.path), n.nspname, t.relname
            """;

    /**
     * Reads each table's row filter, publisher, replica identity and grantees. The filter is omitted if other filtered
     * publications share the table, or a published schema overrides it. The relay is the publisher if {@code published_at} has no
     * default and the relay's shard table exists; without that table, the column belongs to the application.
     */
    private static final String TABLES = """
            SELECT c.oid, c.relnamespace, c.relname,
                CASE WHEN m.prqual IS NULL OR c.relnamespace IN (SELECT pnnspid FROM schemas) OR EXISTS (
                        SELECT FROM members o WHERE o.prrelid = c.oid AND o.prpubid <> m.prpubid AND o.prqual IS NOT NULL) THEN NULL
                    WHEN EXISTS (SELECT FROM pg_locks WHERE relation = c.oid AND mode = 'AccessExclusiveLock')
                        THEN '(unreadable while the table is locked)'
                    ELSE pg_get_expr(m.prqual, c.oid) END AS row_filter,
                %s AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'published_at' AND NOT atthasdef) AS of_relay,
                %s AS has_registry,
                c.relreplident = 'f' OR EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid
                    AND (i.indisreplident OR i.indisprimary AND c.relreplident = 'd')) AS has_identity,
                ARRAY(SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee)::text END
                    FROM (SELECT c.relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped) a (acl),
                        aclexplode(acl)
                    WHERE grantee <> c.relowner AND privilege_type IN ('SELECT', 'INSERT') AND NOT EXISTS (
                        SELECT FROM pg_auth_members WHERE member = grantee AND pg_get_userbyid(roleid) ~ 'outbox_writer$'
                            AND has_table_privilege(roleid, c.oid, 'INSERT')) ORDER BY 1) AS grantees
            FROM pg_class c LEFT JOIN members m ON m.prrelid = c.oid AND m.prpubid = (SELECT oid FROM pub)
            WHERE c.oid = ANY (?::oid[])
            """.formatted(SHARD.existsSql("c"), SLOT.existsSql("c"));

    /** A deferrable primary key is no identity. Objects below OID 16384 come from initdb, and are never published. */
    static final String WITHOUT_IDENTITY = """
            , lineage (leaf, oid) AS (
                SELECT c.oid, c.oid FROM pg_class c, pub
                WHERE (pubupdate OR pubdelete) AND relkind = 'r' AND relpersistence = 'p' AND c.oid >= 16384 AND relreplident <> 'f'
                    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
                        AND (indisreplident AND relreplident = 'i' OR indisprimary AND relreplident = 'd'))
                UNION ALL
                SELECT leaf, inhparent FROM lineage JOIN pg_class USING (oid) JOIN pg_inherits ON inhrelid = oid WHERE relispartition)
            SELECT DISTINCT nspname, c.relname
            FROM lineage l JOIN pg_class a USING (oid) JOIN pg_class c ON c.oid = leaf JOIN pg_namespace n ON n.oid = c.relnamespace, pub
            WHERE puballtables OR a.relnamespace IN (SELECT pnnspid FROM schemas) OR (pub.oid, l.oid) IN (SELECT prpubid, prrelid FROM members)
            ORDER BY 1, 2
            """;

    static final String COLUMNS = """
            SELECT a.attrelid, a.attnum, a.attname, format_type(coalesce(nullif(t.typbasetype, 0), t.oid), NULL) AS type, t.typcategory,
                t.typtype IN ('e', 'd') AS user_type, a.atthasdef, a.attidentity <> '' AS identity, a.attgenerated <> '' AS generated,
                coalesce(a.attnum = ANY (m.prattrs),
                    a.attgenerated::text IN ('', (SELECT to_jsonb(pub) ->> 'pubgencols' FROM pub))) AS published
            FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
            LEFT JOIN members m ON m.prrelid = a.attrelid AND m.prpubid = (SELECT oid FROM pub)
            WHERE a.attrelid = ANY (?::oid[]) AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum
            """;

    /** A row for each column of each table, or one for a table without columns. It takes the tables' OIDs twice. */
    static final String TABLES_WITH_COLUMNS = """
            , described AS MATERIALIZED (%s)
            SELECT * FROM described LEFT JOIN (%s) AS columns ON attrelid = oid ORDER BY relnamespace, relname, attnum
            """.formatted(TABLES, COLUMNS);

    private CatalogSql() {}

    /** Precedes the queries above and takes the publication's name. PostgreSQL 15 added schemas, column lists and row filters. */
    static String withPublication(int version) {
        String members = version < 15 ? "NULL::int2vector AS prattrs, NULL::pg_node_tree AS prqual" : "prattrs, prqual";
        String schemas = version < 15
                ? "0::oid WHERE false"
                : "pnnspid FROM pg_publication_namespace JOIN pub ON pnpubid = pub.oid";
        return """
                WITH RECURSIVE pub AS (SELECT xmin, * FROM pg_publication WHERE pubname = ?),
                    members AS NOT MATERIALIZED (SELECT prpubid, prrelid, %s FROM pg_publication_rel), schemas (pnnspid) AS (SELECT %s)
                """.formatted(members, schemas);
    }
}
