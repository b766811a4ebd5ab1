-- 55  Holds: the events that wait after a dead letter of their aggregate.
-- PostgreSQL 14 to 18. May be applied again at any time. Needs only scripts 10 and 15, so it also suits your own outbox table:
-- outboxctl holds install applies all three.
--
--   outbox_waiting        view: the held events, without payloads
--   outbox_hold_decision  dead letters that an operator discarded; the events held after them (followers) are then released
--
-- Only the connector or relay changes the other tables. The connector numbers its changes (steps) and stores the current
-- number in its offset. At each start it undoes the steps after that number, so these tables agree with Kafka after a crash.
--
-- Settings: none.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $held$
BEGIN
    IF to_regclass('outbox_cdc.outbox_held') IS NOT NULL THEN
        RETURN;
    END IF;
    CREATE TABLE outbox_cdc.outbox_held (
        entry          bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        slot_name      text        NOT NULL, -- empty for the polling relay
        hold_key       uuid        NOT NULL, -- a digest of aggregate_id, which can be too long for an index
        aggregate_type text        NOT NULL, -- up to 255 characters; a dead letter with an empty one holds its key in all types
        aggregate_id   text        NOT NULL,
        place          bigint      NOT NULL, -- the order among the events of one key
        event_id       text        NOT NULL,
        source_lsn     text        NOT NULL, -- as in the dead letter's header
        reason         text,                 -- why the event is a dead letter; NULL for a follower
        held_at        timestamptz NOT NULL DEFAULT now(),
        added_step     bigint      NOT NULL,
        removed_step   bigint,
        schema_id      uuid,
        change         bytea                 -- a follower's change record
    );
    CREATE INDEX ON outbox_cdc.outbox_held (hold_key, slot_name, aggregate_type, place) WHERE removed_step IS NULL;
    CREATE INDEX ON outbox_cdc.outbox_held (hold_key) WHERE reason IS NOT NULL;
    CREATE INDEX ON outbox_cdc.outbox_held (removed_step) WHERE removed_step IS NOT NULL;
    CREATE INDEX ON outbox_cdc.outbox_held USING hash (event_id);

    CREATE TABLE outbox_cdc.outbox_hold_schema (
        schema_id  uuid  PRIMARY KEY,
        definition bytea NOT NULL
    );

    CREATE TABLE outbox_cdc.outbox_hold_reader (
        slot_name      text   PRIMARY KEY,
        first_step     bigint NOT NULL DEFAULT 0, -- the current stream's first step; fences earlier tasks
        start_lsn      bigint NOT NULL DEFAULT 0, -- where that stream started
        committed_step bigint NOT NULL DEFAULT 0, -- steps up to this one are final
        version        bigint NOT NULL DEFAULT 0, -- counts writes, which reveals those lost in a failover
        undone_after   bigint NOT NULL DEFAULT 0,
        undone_before  bigint NOT NULL DEFAULT 0
    );

    CREATE TABLE outbox_cdc.outbox_hold_decision (
        decision     bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        event_id     text        NOT NULL,
        source_lsn   text        NOT NULL,
        new_event_id text, -- set if the event was redriven under this id instead of discarded
        decided_at   timestamptz NOT NULL DEFAULT now()
    );
    CREATE INDEX ON outbox_cdc.outbox_hold_decision USING hash (event_id);

    CREATE VIEW outbox_cdc.outbox_waiting AS
    SELECT slot_name, aggregate_type, aggregate_id, place, event_id, source_lsn, reason, held_at,
        removed_step IS NOT NULL AS releasing -- sent, but not yet known to be in Kafka
    FROM outbox_cdc.outbox_held WHERE removed_step IS NULL OR reason IS NULL;

    COMMENT ON TABLE outbox_cdc.outbox_held IS 'Undelivered events, with their payloads. Deleting a row loses its event.';
    COMMENT ON VIEW outbox_cdc.outbox_waiting IS 'Dead letters that hold an aggregate (with a reason), and their followers.';
END
$held$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_held', 'outbox_cdc.outbox_hold_schema', 'outbox_cdc.outbox_hold_reader',
    'outbox_cdc.outbox_hold_decision', 'outbox_cdc.outbox_waiting'], '{}');

GRANT SELECT, INSERT, UPDATE, DELETE ON outbox_cdc.outbox_held TO outbox_cdc;
GRANT SELECT, INSERT, UPDATE ON outbox_cdc.outbox_hold_reader TO outbox_cdc;
GRANT SELECT, INSERT ON outbox_cdc.outbox_hold_schema TO outbox_cdc;
GRANT SELECT ON outbox_cdc.outbox_hold_decision TO outbox_cdc;
GRANT SELECT ON outbox_cdc.outbox_waiting TO outbox_cdc, outbox_monitor;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('55_holds.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
