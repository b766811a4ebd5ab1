-- Creates the logins of the demo application, maintenance and recovery, and sets all passwords from .env.
\set superuser `printf %s "$POSTGRES_PASSWORD"`
\set cdc `printf %s "$OUTBOX_DB_PASSWORD"`
\set monitor `printf %s "$OUTBOX_MONITOR_PASSWORD"`
\set maintenance `printf %s "$OUTBOX_MAINTENANCE_PASSWORD"`
\set recovery `printf %s "$OUTBOX_RECOVERY_PASSWORD"`
\set shop `printf %s "$SHOP_PASSWORD"`

SELECT format('CREATE ROLE %I LOGIN', name)
FROM unnest(ARRAY['shop', 'outbox_maintenance', 'outbox_recovery']) AS name
WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = name) \gexec

ALTER ROLE postgres PASSWORD :'superuser';
ALTER ROLE outbox_cdc PASSWORD :'cdc';
ALTER ROLE outbox_monitor PASSWORD :'monitor';
ALTER ROLE outbox_maintenance PASSWORD :'maintenance';
ALTER ROLE outbox_recovery REPLICATION PASSWORD :'recovery';
ALTER ROLE shop PASSWORD :'shop';
-- Volumes of 0.11.0 and earlier have this member of outbox_owner, whose password nothing rotates. It may own objects, so it stays.
SELECT format('ALTER ROLE %I NOLOGIN PASSWORD NULL', rolname) FROM pg_roles WHERE rolname = 'outbox_upkeep_job' \gexec

GRANT outbox_owner, inbox_owner TO outbox_maintenance;
-- Recovery needs only outbox_owner. The other two are for outboxctl in the monitor's container, which shares this login.
GRANT outbox_owner, inbox_owner, pg_monitor TO outbox_recovery;
GRANT outbox_writer, inbox_consumer TO shop;
GRANT CREATE ON DATABASE shop TO shop;
GRANT CREATE ON SCHEMA public TO shop;
