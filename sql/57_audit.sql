-- 57  The state of the delivery audit, which compares outbox rows with Kafka records.
-- PostgreSQL 14 to 18. May be applied again at any time. Needs only scripts 10 and 15, so it also suits your own outbox table.
--
--   outbox_audit_state  one row per audited pipeline
--   outbox_audit_mark   checkpoints; deleting all of a pipeline restarts its audit
--   outbox_audit_event  events that are missing from Kafka, unverified, duplicated, or were held when they were compared
--
-- A pipeline is named after its slot, without a shard's suffix. The outbox itself is not changed.
--
-- Settings: none.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $audit$
DECLARE
    has_events constant boolean := to_regclass('outbox_cdc.outbox_audit_event') IS NOT NULL;
BEGIN
    IF has_events AND to_regclass('outbox_cdc.outbox_audit_state') IS NOT NULL AND to_regclass('outbox_cdc.outbox_audit_mark') IS NOT NULL THEN
        RETURN;
    END IF;
    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_audit_state (
        pipeline   text        PRIMARY KEY,
        checked_at timestamptz NOT NULL DEFAULT now(),
        obstacle   text        NOT NULL DEFAULT '', -- why the last round stored no checkpoint
        routing    uuid,                            -- a digest of the connector's transforms and filters
        routed_xid bigint      DEFAULT 0,           -- the first transaction with that routing; NULL just after a change
        tasks      jsonb       NOT NULL DEFAULT '{}', -- by slot: the digest with which OutboxConnector last started
        doubt      text        NOT NULL DEFAULT '', -- the latest reason why events could not be verified
        doubted_at timestamptz
    );

    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_audit_mark (
        pipeline    text,
        before_xid  bigint,               -- rows of earlier transactions, back to the first checkpoint, were compared
        taken_at    timestamptz NOT NULL, -- when that transaction id was assigned
        complete    boolean     NOT NULL, -- false: backdated rows since the last complete checkpoint were not read
        verified    bigint      NOT NULL, -- the counts are totals since the first checkpoint
        unverified  bigint      NOT NULL,
        missing     bigint      NOT NULL, -- events that were missing or held when they were compared
        stored_at   timestamptz NOT NULL DEFAULT clock_timestamp(),
        starts      jsonb       NOT NULL, -- the records of later transactions are after these offsets
        ends        jsonb       NOT NULL, -- the verified records are before these offsets
        -- Differs from xmin after a logical restore, which renumbers all transactions.
        written_xid xid         NOT NULL DEFAULT pg_current_xact_id()::xid,
        PRIMARY KEY (pipeline, before_xid)
    );

    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_audit_event (
        pipeline text,
        event_id text,
        state    text        NOT NULL CHECK (state IN ('missing', 'accepted', 'duplicated', 'held')),
        found_at timestamptz NOT NULL DEFAULT now(),
        released_xid bigint, -- a held event that no longer waits is compared in the window that has this transaction id
        PRIMARY KEY (pipeline, event_id)
    );
    IF NOT has_events THEN
        CREATE INDEX ON outbox_cdc.outbox_audit_event (pipeline, state, found_at);
    END IF;

    COMMENT ON TABLE outbox_cdc.outbox_audit_state IS 'The last round of the delivery audit.';
    COMMENT ON TABLE outbox_cdc.outbox_audit_mark IS 'Checkpoints of the delivery audit.';
    END
$audit$;

-- The columns and the state for unverified events, which the tables of 0.4.0 lack.
DO $unverified$
BEGIN
    IF (SELECT count(*) = 3 FROM pg_attribute WHERE (attrelid, attname) IN (('outbox_cdc.outbox_audit_state'::regclass, 'routed_at'),
            ('outbox_cdc.outbox_audit_mark'::regclass, 'listed'), ('outbox_cdc.outbox_audit_event'::regclass, 'reason'))) THEN
        RETURN;
    END IF;
    ALTER TABLE outbox_cdc.outbox_audit_state
        ADD IF NOT EXISTS routed_at timestamptz; -- rows that were created earlier may have had another routing; NULL if there were none
    UPDATE outbox_cdc.outbox_audit_state s SET routed_at = coalesce(
        (SELECT min(taken_at) FROM outbox_cdc.outbox_audit_mark m WHERE m.pipeline = s.pipeline AND m.before_xid >= s.routed_xid), now());
    ALTER TABLE outbox_cdc.outbox_audit_mark
        ADD IF NOT EXISTS listed bigint NOT NULL DEFAULT 0; -- how many of the unverified events got a finding; the others are not auditable
    EXECUTE (SELECT format('ALTER TABLE outbox_cdc.outbox_audit_event DROP CONSTRAINT %I', conname) FROM pg_constraint
        WHERE conrelid = 'outbox_cdc.outbox_audit_event'::regclass AND pg_get_constraintdef(oid) LIKE '%''duplicated''%' LIMIT 1);
    ALTER TABLE outbox_cdc.outbox_audit_event
        ADD CHECK (state IN ('missing', 'unverified', 'accepted', 'duplicated', 'held')),
        ADD IF NOT EXISTS reason text, -- why the event is or was unverified; NULL for a missing one
        ADD IF NOT EXISTS aggregate_type text,
        ADD IF NOT EXISTS created_at timestamptz;
    COMMENT ON TABLE outbox_cdc.outbox_audit_event IS
        'Findings of the delivery audit. Until an event arrives or is accepted, a missing one suspends retention, and an unverified one keeps its row.';
END
$unverified$;

DO $command$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_audit_state'::regclass AND attname = 'next_mark') THEN
        ALTER TABLE outbox_cdc.outbox_audit_state ADD COLUMN next_mark jsonb; -- up to where the next outboxctl maintain compares
    END IF;
END
$command$;

-- How often outboxctl has replayed an event. The count is in the row's headers, which the monitor may not read.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_replay_count(uuid) RETURNS int
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $count$
BEGIN
    RETURN (SELECT min(CASE WHEN strpos(headers::text, '"outbox-replay":') > 0
        THEN coalesce(substring(headers::text FROM '"outbox-replay-count": *"([0-9]{1,9})"')::int, 1) ELSE 0 END)
        FROM public.outbox WHERE id = $1);
END
$count$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_audit_state', 'outbox_cdc.outbox_audit_mark', 'outbox_cdc.outbox_audit_event'],
    ARRAY['outbox_cdc.outbox_replay_count(uuid)']);

REVOKE ALL ON FUNCTION outbox_cdc.outbox_replay_count(uuid) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_replay_count(uuid) TO outbox_monitor;
GRANT SELECT, INSERT, UPDATE ON outbox_cdc.outbox_audit_state TO outbox_monitor;
GRANT SELECT, INSERT, DELETE ON outbox_cdc.outbox_audit_mark, outbox_cdc.outbox_audit_event TO outbox_monitor;
GRANT UPDATE ON outbox_cdc.outbox_audit_event TO outbox_monitor;
GRANT SELECT (pipeline, routed_xid, tasks), UPDATE (routed_xid, tasks) ON outbox_cdc.outbox_audit_state TO outbox_cdc;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('57_audit.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
