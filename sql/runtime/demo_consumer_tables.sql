-- The table of outboxctl consume, which runs this itself.
DO $create$
BEGIN
    IF to_regclass('outbox_demo_consumer.customer') IS NULL THEN
        PERFORM pg_advisory_xact_lock(hashtextextended('outbox_demo_consumer', 0));
        CREATE SCHEMA IF NOT EXISTS outbox_demo_consumer;
        CREATE TABLE IF NOT EXISTS outbox_demo_consumer.customer (
            id text PRIMARY KEY, orders bigint NOT NULL, moves bigint NOT NULL);
    END IF;
END
$create$;
