-- The business tables of outboxctl demo, which runs this itself.
DO $create$
BEGIN
    IF to_regclass('outbox_demo.writer') IS NULL THEN
        PERFORM pg_advisory_xact_lock(hashtextextended('outbox_demo', 1));
        CREATE SCHEMA IF NOT EXISTS outbox_demo;
        CREATE TABLE IF NOT EXISTS outbox_demo.customer (
            id text PRIMARY KEY, version bigint NOT NULL DEFAULT 0);
        CREATE TABLE IF NOT EXISTS outbox_demo.orders (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            customer_id text NOT NULL REFERENCES outbox_demo.customer,
            status text NOT NULL,
            version bigint NOT NULL);
        CREATE INDEX IF NOT EXISTS orders_open ON outbox_demo.orders (id) WHERE status <> 'SHIPPED';
        CREATE TABLE IF NOT EXISTS outbox_demo.writer (
            id uuid PRIMARY KEY, transactions bigint NOT NULL DEFAULT 0);
        INSERT INTO outbox_demo.customer (id)
            SELECT 'C' || n FROM generate_series(1, 8) AS n ON CONFLICT DO NOTHING;
    END IF;
END
$create$;
