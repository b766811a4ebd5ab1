-- The trace headers of the transaction that scheduled the event.
ALTER TABLE delayed_event
    ADD headers jsonb NOT NULL DEFAULT '{}' CHECK (jsonb_typeof(headers) = 'object' AND octet_length(headers::text) <= 20000);
