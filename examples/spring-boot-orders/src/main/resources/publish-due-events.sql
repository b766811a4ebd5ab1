WITH due AS (
    SELECT * FROM orders.delayed_event WHERE due_at <= now() ORDER BY due_at LIMIT 100
), locked AS MATERIALIZED (
    SELECT array_agg(id) AS ids FROM due GROUP BY aggregate_type, aggregate_id
    HAVING pg_try_advisory_xact_lock(hashtextextended(aggregate_type || '/' || aggregate_id, 0))
), moved AS (
    DELETE FROM orders.delayed_event WHERE id IN (
        SELECT id FROM orders.delayed_event WHERE id IN (SELECT unnest(ids) FROM locked) AND due_at <= now()
        FOR UPDATE SKIP LOCKED)
    RETURNING *
)
INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers)
SELECT id, aggregate_type, aggregate_id, event_type, payload, headers FROM moved ORDER BY due_at
