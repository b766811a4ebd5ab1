-- The outbox, for the migrations of your application. PostgreSQL 14 to 18.
-- In a deployed database, outboxctl schema apply then adds what publishes its rows.
CREATE TABLE public.outbox (
    -- A time-ordered UUIDv7. Random ids multiply the WAL of a large outbox.
    id             uuid        PRIMARY KEY DEFAULT encode(set_bit(set_bit(overlay(uuid_send(gen_random_uuid())
        PLACING substr(int8send((extract(epoch FROM clock_timestamp()) * 1000)::bigint), 3) FROM 1 FOR 6), 52, 1), 53, 1), 'hex')::uuid,
    aggregate_type text        NOT NULL,
    aggregate_id   text        NOT NULL,
    event_type     text,
    payload        jsonb,
    headers        jsonb,
    created_at     timestamptz NOT NULL DEFAULT clock_timestamp()
);

CREATE INDEX outbox_created_at ON public.outbox (created_at);
