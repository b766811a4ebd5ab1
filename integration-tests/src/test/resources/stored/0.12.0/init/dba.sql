-- Creates the roles of the pipeline outbox, so that the database's owner can install, upgrade and repair it.
-- Run it once, as a superuser or your managed service's administrator, in the application's database:
--
--   psql -d DATABASE -f dba.sql
--
-- It prompts for the logins' passwords, and is safe to run again. To prepare another role than the owner, add -v owner=ROLE.

\set ON_ERROR_STOP on
\if :{?owner}
\else
SELECT pg_get_userbyid(datdba) AS owner FROM pg_database WHERE datname = current_database() \gset
\endif

BEGIN;
-- Roles belong to the whole server, so this script would change another installation's members and passwords.
DO $$ BEGIN
    IF lower(current_setting('outbox.shared_roles', true)) IS DISTINCT FROM 'on' AND EXISTS (
        SELECT FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
        WHERE refobjid IN (to_regrole('outbox_owner'), to_regrole('inbox_owner')) AND deptype = 'o' AND datname <> current_database())
    THEN
        RAISE EXCEPTION 'the roles of the pipeline outbox serve another database'
            USING HINT = 'Run outboxctl init with another --name. See docs/how-to/install.md#shared-roles.';
    END IF;
END $$;
SELECT format('CREATE ROLE %I %s', name, login) FROM (VALUES
    ('outbox_owner', 'NOLOGIN'),
    ('outbox_writer', 'NOLOGIN'),
    ('inbox_owner', 'NOLOGIN'),
    ('inbox_consumer', 'NOLOGIN'),
    ('outbox_cdc', 'LOGIN'),
    ('outbox_monitor', 'LOGIN'),
    ('outbox_maintenance', 'LOGIN')) AS roles (name, login)
WHERE to_regrole(name) IS NULL \gexec

-- The connector reads the slot, and the owner creates and recovers it. Amazon RDS offers a role instead of the attribute.
SELECT format(CASE WHEN to_regrole('rds_replication') IS NULL THEN 'ALTER ROLE %I REPLICATION' ELSE 'GRANT rds_replication TO %I' END, rolname)
FROM pg_roles WHERE rolname IN ('outbox_cdc', :'owner') AND NOT rolsuper AND NOT rolreplication \gexec

GRANT outbox_owner TO :"owner", outbox_maintenance;
GRANT inbox_owner TO :"owner";
GRANT pg_monitor TO :"owner", outbox_monitor;
-- The owner passes these on to the applications.
GRANT outbox_writer, inbox_consumer TO :"owner" WITH ADMIN OPTION;

GRANT CONNECT ON DATABASE :"DBNAME" TO outbox_cdc, outbox_monitor, outbox_maintenance;
SELECT format('GRANT CREATE, CONNECT ON DATABASE %I TO %I WITH GRANT OPTION', current_database(), :'owner')
WHERE NOT has_database_privilege(:'owner', current_database(), 'CREATE WITH GRANT OPTION') \gexec
SELECT format('GRANT USAGE, CREATE ON SCHEMA %I TO %I WITH GRANT OPTION', nspname, :'owner')
FROM pg_namespace WHERE nspname IN ('public', 'public') AND NOT has_schema_privilege(:'owner', oid, 'CREATE WITH GRANT OPTION') \gexec
COMMIT;

-- psql sends only a hash, so the passwords cannot reach the server's log.
\echo The password of the connector, OUTBOX_DB_PASSWORD:
\password outbox_cdc
\echo The password of the monitor, OUTBOX_MONITOR_PASSWORD:
\password outbox_monitor
\echo The password for retention, OUTBOX_MAINTENANCE_PASSWORD:
\password outbox_maintenance

-- The login of outboxctl slot recover --watch, which needs Kafka Connect.
\if true
SELECT 'CREATE ROLE outbox_recovery LOGIN' WHERE to_regrole('outbox_recovery') IS NULL \gexec
SELECT CASE WHEN to_regrole('rds_replication') IS NULL THEN 'ALTER ROLE outbox_recovery REPLICATION' ELSE 'GRANT rds_replication TO outbox_recovery' END \gexec
GRANT outbox_owner TO outbox_recovery;
GRANT CONNECT, TEMPORARY ON DATABASE :"DBNAME" TO outbox_recovery;
\echo The password for slot recovery, OUTBOX_RECOVERY_PASSWORD:
\password outbox_recovery
\endif

DO $$ BEGIN
    IF current_setting('wal_level') <> 'logical' THEN
        RAISE WARNING 'wal_level is not logical. Set wal_level = logical and track_commit_timestamp = on, and restart the server.';
    END IF;
END $$;
