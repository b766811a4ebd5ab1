-- Creates the logins of the demo application and of maintenance, and sets the passwords from .env.
\set cdc `printf %s "$OUTBOX_CDC_PASSWORD"`
\set monitor `printf %s "$OUTBOX_MONITOR_PASSWORD"`
\set upkeep `printf %s "$OUTBOX_UPKEEP_PASSWORD"`
\set shop `printf %s "$SHOP_PASSWORD"`

SELECT format('CREATE ROLE %I LOGIN', name)
FROM unnest(ARRAY['shop', 'outbox_upkeep_job']) AS name
WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = name) \gexec

ALTER ROLE outbox_cdc PASSWORD :'cdc';
ALTER ROLE outbox_monitor PASSWORD :'monitor';
ALTER ROLE outbox_upkeep_job PASSWORD :'upkeep';
ALTER ROLE shop PASSWORD :'shop';

GRANT outbox_owner, inbox_owner TO outbox_upkeep_job;
GRANT outbox_writer, inbox_consumer TO shop;
GRANT CREATE ON DATABASE shop TO shop;
