-- The checks repeat the outbox's rules, because one row that the outbox refuses would block all others.
CREATE TABLE delayed_event (
    id             uuid        PRIMARY KEY DEFAULT gen_random_uuid(),
    due_at         timestamptz NOT NULL,
    aggregate_type text        NOT NULL CHECK (aggregate_type ~ '^[a-zA-Z0-9][a-zA-Z0-9._-]{0,99}$'),
    aggregate_id   text        NOT NULL CHECK (aggregate_id ~ '\S' AND length(aggregate_id) <= 500),
    event_type     text        NOT NULL CHECK (length(event_type) <= 500),
    payload        jsonb       NOT NULL CHECK (octet_length(payload::text) <= 900000)
);
CREATE INDEX ON delayed_event (due_at);
CREATE INDEX ON delayed_event (aggregate_type, aggregate_id);
