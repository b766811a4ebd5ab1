-- 25  Maintenance settings, slot checks, and retention for a plain outbox.
-- PostgreSQL 14 to 18. May be applied again at any time.
--
-- In both plain and partitioned outboxes, an event is removed only when it has expired, every slot in
-- outbox_slot exists, is not lost, and has confirmed past the event, *and* the audit has compared it with Kafka.
-- If a slot or a topic is lost, events can be replayed only from the outbox.
--
--   outbox_upkeep          one row of settings; change them with UPDATE at any time
--   outbox_retention_mark  the transaction id up to which all slots have confirmed
--   outbox_kept_row        events with an unresolved dead letter, whose rows stay; outbox_keep_rows adds them
--   outbox_kept_copy       copies of the kept rows whose dead letters omit a value, in case another job deletes them
--   outbox_large_row       expired rows too large for a dead letter; kept until the dead-letter topic has been scanned
--   outbox_presence        what each running monitor and recovery service last reported about a slot
--   outbox_look_at_slots   marks slots that skipped events as having a replay pending
--   outbox_look_at_columns keeps rows that predate an upgrade or a column change, until the same scan
--   outbox_keep_events     marks one slot in the same way, for gaps that the connector or the slot monitor detects
--   outbox_slots_behind    explains why the slots have not confirmed a position; NULL if they have
--   outbox_lacks_audit     explains why expired rows wait for an audit that is not running
--   outbox_delete_old      deletes one batch of old rows from a plain outbox
--
-- The functions run with the owner's privileges. Only members of outbox_owner can call them, except that
-- outbox_cdc and outbox_monitor can call outbox_keep_events and outbox_keep_rows, outbox_monitor also outbox_lacks_audit, and
-- outbox_cdc can also call outbox_keep_only_copy, outbox_letter_limit and outbox_release_rows.
--
-- Functions that remove events set row_security = off, so that a policy causes an error instead of hiding rows.
--
-- Settings: outbox.partition_by, as in 20_outbox.sql.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_upkeep (
    only_row        boolean  PRIMARY KEY DEFAULT true CHECK (only_row),
    partition_by    text     CHECK (partition_by IN ('day', 'hour')),
    make_ahead      interval NOT NULL DEFAULT '7 days' CHECK (make_ahead >= interval '1 hour'),
    retention       interval NOT NULL DEFAULT '7 days' CHECK (retention >= interval '1 hour'),
    keep_sealed     boolean  NOT NULL DEFAULT false,
    lock_timeout_ms int      NOT NULL DEFAULT 50 CHECK (lock_timeout_ms BETWEEN 1 AND 100),
    batch_rows      int      NOT NULL DEFAULT 5000 CHECK (batch_rows BETWEEN 1 AND 100000)
);

DO $upgrade$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_upkeep'::regclass AND attname = 'audit_rows') THEN
        ALTER TABLE outbox_cdc.outbox_upkeep ADD COLUMN audit_rows int NOT NULL DEFAULT 2000 CHECK (audit_rows >= 1);
    END IF;
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_upkeep'::regclass AND attname = 'large_row_bytes') THEN
        ALTER TABLE outbox_cdc.outbox_upkeep ADD COLUMN large_row_bytes int DEFAULT 900000 CHECK (large_row_bytes >= 0);
    END IF;
END
$upgrade$;

DO $audit$
DECLARE
    is_audited boolean := false;
BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_upkeep'::regclass AND attname = 'require_audit') THEN
        RETURN;
    END IF;
    ALTER TABLE outbox_cdc.outbox_upkeep ADD COLUMN require_audit boolean NOT NULL DEFAULT true;
    -- Warn an existing pipeline whose retention this stops.
    IF NOT EXISTS (SELECT FROM outbox_cdc.outbox_upkeep) OR NOT EXISTS (SELECT FROM outbox_cdc.outbox_slot) THEN
        RETURN;
    ELSIF to_regproc('outbox_cdc.outbox_audited') IS NOT NULL THEN
        is_audited := (SELECT before_xid IS NOT NULL FROM outbox_cdc.outbox_audited());
    END IF;
    IF NOT is_audited THEN
        RAISE WARNING 'retention now deletes only rows that were compared with Kafka, and no audit does that for public.outbox. '
            'Run the monitor, or outboxctl maintain, with access to Connect and Kafka. To delete rows without that comparison: '
            'UPDATE outbox_cdc.outbox_upkeep SET require_audit = false;';
    END IF;
END
$audit$;

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_retention_mark (
    only_row         boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    confirmed_before bigint,
    pending_before   bigint,
    pending_lsn      pg_lsn
);

DO $columns$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_retention_mark'::regclass AND attname = 'column_versions') THEN
        ALTER TABLE outbox_cdc.outbox_retention_mark
            -- The state at the last call of outbox_look_at_columns. column_types is NULL after an upgrade from before 0.3.0.
            ADD IF NOT EXISTS column_types oid[], ADD column_versions text, ADD IF NOT EXISTS timeline text,
            -- A WAL position after the last column change. It is cleared when all slots have confirmed it.
            ADD columns_lsn pg_lsn,
            -- Rows up to these bounds are kept until the dead-letter topic has been scanned.
            ADD IF NOT EXISTS altered_xid bigint, ADD IF NOT EXISTS altered_at timestamptz, ADD IF NOT EXISTS altered_lsn pg_lsn;
    END IF;
END
$columns$;

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_kept_row (
    event_id text        PRIMARY KEY,
    kept_at  timestamptz NOT NULL DEFAULT clock_timestamp()
);

DO $kept$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_kept_row'::regclass AND attname = 'kept_for') THEN
        -- The slots whose connectors need the row. An empty name stands for any other caller.
        ALTER TABLE outbox_cdc.outbox_kept_row ADD COLUMN kept_for text[] NOT NULL DEFAULT '{""}';
    END IF;
END
$kept$;

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_kept_copy (
    event_id text PRIMARY KEY,
    columns  json NOT NULL -- each column's name, and its value as text
);

-- A separate step, because dropping outbox_kept_row also drops the key.
DO $copies$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = 'outbox_cdc.outbox_kept_copy'::regclass AND contype = 'f') THEN
        INSERT INTO outbox_cdc.outbox_kept_row (event_id) SELECT event_id FROM outbox_cdc.outbox_kept_copy ON CONFLICT DO NOTHING;
        ALTER TABLE outbox_cdc.outbox_kept_copy ADD FOREIGN KEY (event_id) REFERENCES outbox_cdc.outbox_kept_row ON DELETE CASCADE;
    END IF;
END
$copies$;

-- Unlogged, so that a crash or a failover, which can lose rows of outbox_kept_row, makes maintenance check again.
CREATE UNLOGGED TABLE IF NOT EXISTS outbox_cdc.outbox_large_row (
    event_id    text,
    row_xmin    text,
    changed_at  timestamptz NOT NULL DEFAULT clock_timestamp(),
    checked_for text[]      NOT NULL DEFAULT '{}', -- slot names, without a shard's suffix
    PRIMARY KEY (event_id, row_xmin)
);
CREATE UNLOGGED TABLE IF NOT EXISTS outbox_cdc.outbox_letter_scan (
    topic_id         text,
    record_partition int,
    next_offset      bigint NOT NULL,
    PRIMARY KEY (topic_id, record_partition)
);

-- Unlogged, so that a report costs only a commit record, and no standby or physical backup inherits one.
CREATE UNLOGGED TABLE IF NOT EXISTS outbox_cdc.outbox_presence (
    slot_name  name,
    instance   uuid,
    pid        int, -- the session that holds the program's advisory lock; NULL behind a pooler
    expires_at timestamptz NOT NULL,
    report     jsonb       NOT NULL,
    PRIMARY KEY (slot_name, instance)
);

INSERT INTO outbox_cdc.outbox_upkeep (partition_by)
SELECT lower(nullif(nullif(current_setting('outbox.partition_by', true), ''), 'none'))
WHERE NOT EXISTS (SELECT FROM outbox_cdc.outbox_upkeep);

INSERT INTO outbox_cdc.outbox_retention_mark (column_types)
SELECT '{}' WHERE NOT EXISTS (SELECT FROM outbox_cdc.outbox_retention_mark);

COMMENT ON TABLE outbox_cdc.outbox_upkeep IS 'Maintenance and retention settings, in a single row.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.partition_by IS 'day or hour; NULL: maintenance creates no partitions.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.make_ahead IS
    'How far ahead partitions are created. Inserts fail if maintenance does not run for this long.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.retention IS
    'How long events stay in the outbox. Must exceed the time needed to detect and recover a lost slot.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.keep_sealed IS
    'true: a sealed partition is kept until its archived_at in outbox_partition is set.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.lock_timeout_ms IS
    'Maximum wait for a lock that blocks writers, in milliseconds.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.batch_rows IS 'How many rows of a plain outbox one transaction deletes.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.audit_rows IS
    'How many records of dropped partitions, and of slot operations, are kept once they are older than the retention.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.large_row_bytes IS
    'Rows that are larger as JSON stay until the dead-letter topic was checked. NULL: no row waits for that check.';
COMMENT ON COLUMN outbox_cdc.outbox_upkeep.require_audit IS
    'false: expired rows that no running audit covers are deleted without a comparison with Kafka, even if their topic was lost.';
COMMENT ON TABLE outbox_cdc.outbox_presence IS 'What each running monitor and recovery service last reported about a slot.';
COMMENT ON TABLE outbox_cdc.outbox_letter_scan IS 'How far dead letters were read into outbox_kept_row.';
COMMENT ON TABLE outbox_cdc.outbox_kept_row IS 'Events with an unresolved dead letter. Retention keeps their rows.';
COMMENT ON TABLE outbox_cdc.outbox_kept_copy IS 'Copies of kept rows whose dead letters are incomplete, for redrive --rebuild.';
COMMENT ON TABLE outbox_cdc.outbox_retention_mark IS
    'All slots have confirmed every transaction with an id below confirmed_before; once they have confirmed '
    'pending_lsn, also those below pending_before.';

-- Allows one maintenance run at a time, across all schedulers. The session that holds the lock can acquire it again.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_upkeep_begins() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $begins$
BEGIN
    IF NOT pg_try_advisory_xact_lock(hashtextextended('outbox upkeep', 0)) THEN
        RAISE EXCEPTION 'maintenance of the outbox is already running'
            USING ERRCODE = 'lock_not_available', HINT = 'Wait for the other run to finish.';
    END IF;
    PERFORM set_config('lock_timeout', (SELECT lock_timeout_ms || 'ms' FROM outbox_cdc.outbox_upkeep), true);
END
$begins$;

-- The value of a query, or NULL if it fails. Managed services refuse some statistics, each with its own error code.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_try_read(query text, OUT answer text)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $try$
BEGIN
    EXECUTE query INTO answer;
EXCEPTION WHEN OTHERS THEN
    answer := NULL;
END
$try$;

-- Marks slots that may have skipped events as having a replay pending. Call it before removing anything, because such a slot
-- appears to have confirmed events that it never delivered. It detects these cases:
-- - The slot is missing or lost.
-- - The slot was recreated: its count of decoded transactions has decreased.
-- - The slot was advanced manually: its position has moved, but that count has not.
-- A crash resets all counts, so they are compared only while the statistics reset time is unchanged. PostgreSQL 14 reports
-- counts late, which makes normal reading look like an advance, so advances are detected only from 15.
-- While the publication is unchanged, compared_xid follows, so that the comparison after a change has few rows.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_look_at_slots() RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $look$
    WITH server AS MATERIALIZED (
        SELECT coalesce(
                outbox_cdc.outbox_try_read('SELECT extract(epoch FROM stats_reset) FROM pg_stat_wal'),
                -- Fall back on the background writer statistics, which a crash resets too.
                outbox_cdc.outbox_try_read('SELECT extract(epoch FROM stats_reset) FROM pg_stat_bgwriter'),
                extract(epoch FROM pg_postmaster_start_time())::text) AS stats_reset,
            outbox_cdc.outbox_try_read('SELECT json_agg(s) FROM pg_stat_replication_slots s')::json AS slot_statistics)
    UPDATE outbox_cdc.outbox_slot r
    SET transactions = found.transactions, counted_since = found.counted_since, unread_lsn = found.unread_lsn,
        compared_xid = CASE WHEN outbox_cdc.outbox_publication_changed(r.publication_name, r.compared_xid) THEN r.compared_xid
            ELSE greatest(r.compared_xid, pg_snapshot_xmin(pg_current_snapshot())::text::bigint) END,
        owes_events = CASE
            WHEN r.owes_events OR found.skips THEN true
            -- The slot was recreated or advanced.
            WHEN r.counted_since = found.counted_since AND found.transactions < r.transactions THEN true
            WHEN r.counted_since = found.counted_since AND found.transactions = r.transactions
                AND found.unread_lsn > r.unread_lsn THEN true
            ELSE false END
    FROM (
        SELECT r.slot_name,
            s.slot_name IS NULL OR s.wal_status IS NOT DISTINCT FROM 'lost' AS skips,
            c.total_txns AS transactions,
            concat(w.stats_reset, ' ', extract(epoch FROM c.stats_reset)) AS counted_since,
            CASE WHEN s.active_pid IS NULL AND current_setting('server_version_num')::int >= 150000
                THEN s.confirmed_flush_lsn END AS unread_lsn
        FROM outbox_cdc.outbox_slot r
        LEFT JOIN pg_replication_slots s ON s.slot_name = r.slot_name
        CROSS JOIN server w
        LEFT JOIN json_to_recordset(w.slot_statistics) AS c (slot_name text, total_txns bigint, stats_reset timestamptz)
            ON c.slot_name = r.slot_name) AS found
    WHERE found.slot_name = r.slot_name AND (found.skips AND NOT r.owes_events
        OR (found.counted_since, found.transactions, found.unread_lsn) IS DISTINCT FROM (r.counted_since, r.transactions, r.unread_lsn))
$look$;

-- Suspends retention for a slot with a gap. Callers cannot resume it: only a replay clears the flag, when it registers the
-- slot at a new position. An advance logged by outboxctl slot advance is ignored, because that command counts the skipped
-- events and sets the flag itself.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_keep_events(slot name, registered pg_lsn, moved_to pg_lsn) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $keep$
BEGIN
    UPDATE outbox_cdc.outbox_slot r SET owes_events = true
    WHERE r.slot_name = slot AND r.registered_lsn = registered AND NOT r.owes_events
      AND NOT EXISTS (
        SELECT FROM outbox_cdc.outbox_slot_log l
        WHERE l.slot_name = slot AND l.action = 'advance' AND l.logged_at > r.registered_at AND l.to_lsn = moved_to);
    RETURN FOUND;
END
$keep$;

-- Protects the rows of dead letters from retention. The connector or relay calls this before it confirms a position after
-- them. Ids that are too long for the index are ignored, since they cannot be an outbox row's primary key either.
-- A connector passes its slot in a session setting, so that the same call works with every version of this script.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_keep_rows(event_ids text[]) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $rows$
    INSERT INTO outbox_cdc.outbox_kept_row AS kept (event_id, kept_for)
    SELECT DISTINCT id, ARRAY[coalesce(current_setting('outbox_script.slot', true), '')]
    FROM unnest(event_ids) AS id WHERE octet_length(id) BETWEEN 1 AND 2000 ORDER BY id
    ON CONFLICT (event_id) DO UPDATE
    SET kept_at = excluded.kept_at, kept_for = array_remove(kept.kept_for, excluded.kept_for[1]) || excluded.kept_for
$rows$;

-- Protects and copies the row of a dead letter that omits a value, and returns whether it exists. If not, the WAL has the last
-- whole copy of the event, and the connector must not confirm it. The connector's role cannot read the outbox itself.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_keep_only_copy(event_id text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = off AS $copy$
DECLARE
    sources regclass[] := ARRAY['public.outbox'::regclass];
    source regclass;
    pairs text;
    copied json;
BEGIN
    IF (event_id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$') IS NOT TRUE THEN
        RETURN false;
    END IF;
    -- Maintenance can detach a partition before the connector has read its rows.
    IF to_regclass('outbox_cdc.outbox_partition') IS NOT NULL THEN
        sources := sources || ARRAY(SELECT to_regclass(format('public.%I', partition_name))
            FROM outbox_cdc.outbox_partition WHERE dropped_at IS NULL ORDER BY range_to DESC);
    END IF;
    FOREACH source IN ARRAY array_remove(sources, NULL) LOOP
        SELECT string_agg(format('%L, event.%I::text', attname, attname), ', ') INTO pairs
        FROM pg_attribute WHERE attrelid = source AND attnum > 0 AND NOT attisdropped;
        EXECUTE format('SELECT json_object(ARRAY[%s]) FROM %s AS event WHERE id = $1', pairs, source) INTO copied USING event_id::uuid;
        IF copied IS NOT NULL THEN
            PERFORM outbox_cdc.outbox_keep_rows(ARRAY[event_id]);
            DELETE FROM outbox_cdc.outbox_kept_copy AS earlier WHERE earlier.event_id = $1;
            INSERT INTO outbox_cdc.outbox_kept_copy VALUES ($1, copied);
            RETURN true;
        END IF;
    END LOOP;
    RETURN false;
END
$copy$;

-- Undoes outbox_keep_rows for one slot, whose connector has since delivered these events. Rows that others need stay protected.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_release_rows(event_ids text[], slot text) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $release$
    -- Lock in the order of outbox_keep_rows, to avoid deadlocks.
    SELECT FROM outbox_cdc.outbox_kept_row WHERE event_id = ANY (event_ids) ORDER BY event_id FOR UPDATE;
    UPDATE outbox_cdc.outbox_kept_row SET kept_for = array_remove(kept_for, slot) WHERE event_id = ANY (event_ids) AND slot <> '';
    DELETE FROM outbox_cdc.outbox_kept_row WHERE event_id = ANY (event_ids) AND kept_for = '{}'
$release$;

-- Lowers large_row_bytes to fit the connector's size limit for dead letters. This protects the rows of oversized dead
-- letters that are missing from outbox_kept_row, because they predate this connector or a failover lost the entry.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_letter_limit(bytes int) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $limit$
    UPDATE outbox_cdc.outbox_upkeep SET large_row_bytes = fitting FROM greatest(0, least(bytes / 10 * 9, bytes - 1000)) AS fitting
    WHERE large_row_bytes > fitting
$limit$;

-- The audits of the registered slots, with their tables from 57_audit.sql, which is optional. A connector with several outboxes
-- has one audit, which can be stored beside another outbox. Only the owner's tables are read, since querying another role's
-- object could run that role's code.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_audits()
RETURNS TABLE (pipeline text, checked_at timestamptz, marks regclass, events regclass)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $audits$
DECLARE
    states text;
BEGIN
    SELECT string_agg(format($$SELECT pipeline, checked_at, %s::regclass AS marks, %s::regclass AS events FROM %s$$,
        m.oid, e.oid, s.oid::regclass), ' UNION ALL ') INTO states
    FROM pg_class s
    JOIN pg_class m ON (m.relname, m.relnamespace, m.relowner) = ((left(s.relname, -5) || 'mark')::name, s.relnamespace, s.relowner)
    JOIN pg_class e ON (e.relname, e.relnamespace, e.relowner) = ((left(s.relname, -5) || 'event')::name, s.relnamespace, s.relowner)
    WHERE s.relkind = 'r' AND right(s.relname, 12) = '_audit_state' AND pg_has_role('outbox_owner', s.relowner, 'USAGE');
    IF states IS NOT NULL THEN
        RETURN QUERY EXECUTE format('SELECT DISTINCT ON (pipeline) * FROM (%s) AS audit WHERE pipeline = ANY ($1)
            ORDER BY pipeline, checked_at DESC', states)
        USING ARRAY(SELECT regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') FROM outbox_cdc.outbox_slot);
    END IF;
END
$audits$;

-- A query for the event_id of each row that must stay. It is text because some of the tables are optional.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_kept_query() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $query$
    SELECT concat($$SELECT event_id FROM outbox_cdc.outbox_kept_row
            UNION ALL SELECT event_id FROM outbox_cdc.outbox_large_row
            WHERE (SELECT large_row_bytes FROM outbox_cdc.outbox_upkeep) IS NOT NULL
              AND NOT checked_for @> ARRAY(SELECT regexp_replace(slot_name, '_[0-9]+_of_[0-9]+\Z', '') FROM outbox_cdc.outbox_slot)$$,
        (SELECT $$ AND event_id NOT IN (SELECT event_id FROM outbox_cdc.outbox_dead_letter WHERE state = 'discarded')$$
         FROM pg_attribute WHERE attrelid = to_regclass('outbox_cdc.outbox_dead_letter') AND attname = 'letter_fingerprint'),
        CASE WHEN to_regclass('outbox_cdc.outbox_held') IS NOT NULL THEN ' UNION ALL SELECT event_id FROM outbox_cdc.outbox_held' END,
        (SELECT string_agg(format(' UNION ALL SELECT event_id FROM %s WHERE pipeline = %L AND state = ''unverified''', events, pipeline), '')
            FROM outbox_cdc.outbox_audits()))
$query$;

CREATE OR REPLACE FUNCTION outbox_cdc.outbox_kept_reason() RETURNS text
LANGUAGE sql IMMUTABLE AS $reason$
    SELECT 'expired rows wait for dead letters to be resolved (outbox_kept_row), or for the audit''s unverified events '
        'to be replayed or accepted (outboxctl audit list), or are too large for a letter '
        'or predate an upgrade or a column change, and wait for outboxctl maintain with access to Connect and Kafka (outbox_large_row)'
$reason$;

-- A dead letter omits an oversized payload, which leaves the row as the only copy, and not every publisher records its dead
-- letters. This function therefore lists large rows, which are kept until the dead-letter topic has been scanned. Call it
-- only for rows that all slots have confirmed, so that a later scan finds their dead letters. places selects the rows to
-- measure; NULL selects all.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_note_large_rows(source regclass, places tid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $large$
DECLARE
    large constant int := (SELECT large_row_bytes FROM outbox_cdc.outbox_upkeep);
BEGIN
    -- A value over 600 kB cannot be compressed enough to stay inline, so an empty TOAST table rules out large rows.
    IF large IS NULL OR large > 600000 AND (SELECT pg_relation_size(reltoastrelid) = 0 FROM pg_class WHERE oid = source) THEN
        RETURN;
    END IF;
    -- JSON escaping expands a byte to at most six, so only compressed or long values need to be converted and measured.
    EXECUTE format('INSERT INTO outbox_cdc.outbox_large_row (event_id, row_xmin)
        SELECT id::text, xmin::text FROM %s AS event WHERE ($2 IS NULL OR ctid = ANY ($2)) AND CASE
            WHEN coalesce(pg_column_compression(payload), pg_column_compression(headers)) IS NULL
                AND pg_column_size(event.*) < $1 / 8 THEN false
            WHEN EXISTS (SELECT FROM outbox_cdc.outbox_large_row l
                WHERE l.event_id = event.id::text AND l.row_xmin = event.xmin::text) THEN false
            WHEN pg_column_size(event.*) > $1 THEN true
            WHEN pg_typeof(payload) = ''bytea''::regtype -- bytes are hexadecimal here, but Base64 in a dead letter
                THEN octet_length(concat(aggregate_id, headers)) + octet_length(concat(payload)) / 3 * 2 > $1
            WHEN octet_length(payload::text) > $1 THEN true
            ELSE octet_length(to_json(concat(aggregate_id, headers, payload))::text) > $1 END
        ON CONFLICT DO NOTHING', source) USING large, places;
END
$large$;

-- Whether the audit has found events missing from Kafka.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_lacks_events(slot name) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $lacks$
DECLARE
    audit record;
    lacks boolean := false;
BEGIN
    SELECT * INTO audit FROM outbox_cdc.outbox_audits() WHERE pipeline = regexp_replace(slot, '_[0-9]+_of_[0-9]+$', '');
    IF FOUND THEN
        EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE pipeline = $1 AND state = ''missing'')', audit.events)
        INTO lacks USING audit.pipeline;
    END IF;
    RETURN lacks;
END
$lacks$;

-- Explains why expired rows wait for an audit that is not running; no row if none do. An audit counts as running if it has a
-- checkpoint and has run in the last 25 hours, which allows for a daily job.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_lacks_audit() RETURNS TABLE (cause text, fix text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $lacks$
DECLARE
    expiry constant timestamptz := (SELECT now() - retention FROM outbox_cdc.outbox_upkeep WHERE require_audit);
    unaudited text[] := ARRAY(SELECT DISTINCT regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') FROM outbox_cdc.outbox_slot ORDER BY 1);
    audit record;
    has_checkpoint boolean;
    has_expired boolean;
BEGIN
    FOR audit IN SELECT * FROM outbox_cdc.outbox_audits() WHERE checked_at > now() - interval '25 hours' LOOP
        EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE pipeline = $1 AND complete AND xmin = written_xid)', audit.marks)
        INTO has_checkpoint USING audit.pipeline;
        IF has_checkpoint THEN
            unaudited := array_remove(unaudited, audit.pipeline);
        END IF;
    END LOOP;
    IF expiry IS NULL OR unaudited = '{}' THEN
        RETURN;
    END IF;
    IF EXISTS (SELECT FROM pg_class WHERE oid = 'public.outbox'::regclass AND relkind = 'r') THEN
        has_expired := (SELECT min(created_at) < expiry FROM public.outbox);
    ELSIF to_regclass('outbox_cdc.outbox_partition') IS NOT NULL THEN
        has_expired := EXISTS (SELECT FROM outbox_cdc.outbox_partition WHERE dropped_at IS NULL AND range_to <= expiry);
    END IF;
    RETURN QUERY SELECT format('no audit compares the events of slot %s with Kafka', array_to_string(unaudited, ', ')),
        format('Run the monitor, or outboxctl maintain, with access to Connect and Kafka. To delete rows without that comparison: '
            'UPDATE %s SET require_audit = false;', 'outbox_cdc.outbox_upkeep'::regclass)
    WHERE has_expired;
END
$lacks$;

-- The last complete checkpoint of the slowest running audit, after which rows must stay; NULLs if there is none. While a
-- required audit is not running, the checkpoint precedes all rows. A monitor raises an alert while its audit is stalled.
-- "released" is a query for the ids of earlier rows that were held and have not been compared since.
-- Call it before outbox_slots_behind, which then sees the findings that were stored with the checkpoint.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_audited(OUT before_xid bigint, OUT taken_at timestamptz, OUT reason text, OUT released text)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $audited$
DECLARE
    audit record;
    latest record;
BEGIN
    released := 'SELECT NULL::text AS event_id WHERE false';
    reason := (SELECT cause || '. ' || fix FROM outbox_cdc.outbox_lacks_audit());
    IF reason IS NOT NULL THEN
        before_xid := 0;
        taken_at := '-infinity';
    END IF;
    FOR audit IN SELECT * FROM outbox_cdc.outbox_audits() WHERE checked_at > now() - interval '25 hours' LOOP
        EXECUTE format('SELECT before_xid, taken_at FROM %s WHERE pipeline = $1 AND complete AND xmin = written_xid
            ORDER BY 1 DESC LIMIT 1', audit.marks) INTO latest USING audit.pipeline;
        CONTINUE WHEN latest.before_xid IS NULL;
        released := format('%s UNION ALL SELECT event_id FROM %s WHERE pipeline = %L
            AND state IN (''held'', ''missing'') AND coalesce(released_xid >= %s, true)',
            released, audit.events, audit.pipeline, latest.before_xid);
        CONTINUE WHEN latest.before_xid >= before_xid;
        before_xid := latest.before_xid;
        taken_at := latest.taken_at;
        reason := format('the audit has not compared all rows since %s; run the monitor, or outboxctl maintain with access to '
            'Connect and Kafka, or skip them with: UPDATE %s SET require_audit = false; DELETE FROM %s WHERE pipeline = %L',
            date_trunc('second', taken_at), 'outbox_cdc.outbox_upkeep'::regclass, audit.marks, audit.pipeline);
    END LOOP;
END
$audited$;

CREATE OR REPLACE FUNCTION outbox_cdc.outbox_slots_behind(wanted pg_lsn) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $behind$
    SELECT coalesce(
        string_agg(format('slot %s %s', slot_name, problem), '; ' ORDER BY slot_name)
            FILTER (WHERE problem IS NOT NULL),
        CASE WHEN count(*) = 0 THEN 'no slot is registered in outbox_cdc.outbox_slot' END)
    FROM (
        SELECT r.slot_name, CASE
                WHEN s.slot_name IS NULL THEN 'does not exist'
                WHEN s.slot_type <> 'logical' OR s.database <> current_database()
                    THEN 'is no logical slot of this database'
                WHEN s.wal_status = 'lost' THEN 'is lost'
                WHEN r.owes_events THEN 'has a replay pending'
                WHEN outbox_cdc.outbox_publication_changed(r.publication_name, r.compared_xid)
                    THEN 'has a changed publication, and its rows have not been compared with Kafka since'
                WHEN r.listed_at = r.registered_at THEN 'has not published its recovery list'
                WHEN outbox_cdc.outbox_lacks_events(r.slot_name) THEN 'has events that the audit found missing from Kafka'
                WHEN wanted > coalesce(s.confirmed_flush_lsn, '0/0') THEN
                    format('has confirmed %s, not yet %s', coalesce(s.confirmed_flush_lsn, '0/0'), wanted)
                -- An inactive slot may have been advanced or recreated, so trust only the position that its connector recorded.
                -- An active slot was checked by the connector when it started.
                WHEN NOT s.active AND r.delivered_at > r.registered_at AND wanted > r.delivered_lsn THEN
                    format('is inactive, and its connector recorded delivery up to %s, not yet %s', r.delivered_lsn, wanted)
            END AS problem
        FROM outbox_cdc.outbox_slot r
        LEFT JOIN pg_replication_slots s ON s.slot_name = r.slot_name) AS registered
$behind$;

-- A dead letter can lack a column whose enum or domain type was dropped, which leaves the row as the only complete copy.
-- Rows that may predate such a change are kept until all slots have confirmed them and the dead-letter topic has been
-- scanned. One entry in outbox_large_row represents all of these rows.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_look_at_columns() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $columns$
DECLARE
    entry constant text := 'altered columns';
    source constant regclass := to_regclass('public.outbox');
    my_xid constant bigint := pg_current_xact_id()::text::bigint;
    seen outbox_cdc.outbox_retention_mark;
    mark outbox_cdc.outbox_retention_mark;
    suspect boolean;
    newest timestamptz;
    checked boolean;
BEGIN
    SELECT * INTO STRICT seen FROM outbox_cdc.outbox_retention_mark FOR UPDATE;
    mark := seen;
    mark.column_types := ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = source AND atttypid >= 16384 ORDER BY 1);
    mark.timeline := coalesce(outbox_cdc.outbox_try_read('SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)'),
        extract(epoch FROM pg_postmaster_start_time())::text);
    -- The catalog rows' xmin reveals any column change, even a type that was added and removed between two runs.
    SELECT string_agg(xmin::text, ' ' ORDER BY attnum) INTO mark.column_versions FROM pg_attribute WHERE attrelid = source AND attnum > 0;
    IF mark.column_versions IS DISTINCT FROM seen.column_versions THEN
        mark.columns_lsn := pg_current_wal_insert_lsn();
    ELSIF mark.columns_lsn IS NOT NULL AND mark.timeline = seen.timeline AND outbox_cdc.outbox_slots_behind(mark.columns_lsn) IS NULL THEN
        -- All slots have confirmed the column change. Clearing its position is safe across a failover: a standby that replays
        -- this update also has the earlier entries in outbox_kept_row.
        mark.columns_lsn := NULL;
    END IF;
    suspect := CASE
        -- Releases before 0.3.0 recorded neither dead letters nor column types.
        WHEN seen.column_types IS NULL THEN true
        WHEN seen.timeline IS NULL THEN EXISTS (SELECT FROM pg_replication_slots WHERE database = current_database())
        WHEN mark.timeline <> seen.timeline AND mark.columns_lsn IS NOT NULL THEN true
        ELSE NOT mark.column_types @> seen.column_types END;
    IF suspect THEN
        -- Bound the rows by time as well, because an UPDATE or a restore gives a row a new transaction id. The one-day cap
        -- prevents a single future date from stopping retention.
        SELECT least(created_at, now() + interval '1 day') INTO newest FROM public.outbox ORDER BY created_at DESC LIMIT 1;
        IF to_regclass('outbox_cdc.outbox_partition') IS NOT NULL THEN
            SELECT greatest(newest, max(range_to)) INTO newest FROM outbox_cdc.outbox_partition
            WHERE dropped_at IS NULL AND NOT EXISTS (SELECT FROM pg_inherits
                WHERE inhrelid = to_regclass(format('public.%I', partition_name)) AND NOT inhdetachpending);
        END IF;
    END IF;
    -- A stored position beyond the current WAL was restored from another server, and must be replaced.
    IF newest IS NOT NULL OR mark.altered_lsn > pg_current_wal_insert_lsn() THEN
        mark.altered_xid := greatest(my_xid, pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1);
        mark.altered_at := greatest(mark.altered_at, newest);
        mark.altered_lsn := pg_current_wal_insert_lsn();
        DELETE FROM outbox_cdc.outbox_large_row WHERE event_id = entry;
    ELSIF mark.altered_lsn IS NOT NULL AND outbox_cdc.outbox_slots_behind(mark.altered_lsn) IS NULL THEN
        INSERT INTO outbox_cdc.outbox_large_row (event_id, row_xmin) VALUES (entry, '') ON CONFLICT DO NOTHING;
        EXECUTE format('SELECT NOT EXISTS (SELECT FROM (%s) AS kept WHERE event_id = $1)', outbox_cdc.outbox_kept_query())
        INTO checked USING entry;
        IF checked THEN
            SELECT NULL, NULL, NULL INTO mark.altered_xid, mark.altered_at, mark.altered_lsn;
        END IF;
    END IF;
    UPDATE outbox_cdc.outbox_retention_mark SET column_types = mark.column_types, timeline = mark.timeline,
        column_versions = mark.column_versions, columns_lsn = mark.columns_lsn,
        altered_xid = mark.altered_xid, altered_at = mark.altered_at, altered_lsn = mark.altered_lsn
    WHERE mark IS DISTINCT FROM seen;
END
$columns$;

-- Returns a SQL condition, on the alias "event", for the rows that outbox_look_at_columns keeps. It is valid only in the
-- current transaction.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_altered_rows() RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $altered$
    SELECT CASE WHEN altered_lsn IS NULL THEN 'false' ELSE format('(age(event.xmin) >= %s OR event.created_at <= %s)',
        pg_current_xact_id()::text::bigint + age(pg_current_xact_id()::xid) - altered_xid,
        quote_literal(to_json(coalesce(altered_at, '-infinity')) #>> '{}')) END
    FROM outbox_cdc.outbox_retention_mark
$altered$;

-- Deletes one batch of expired, confirmed rows. A row does not record its commit position, so the function stores a mark:
-- the oldest running transaction id, and the WAL insert position read after it. All older transactions ended before that
-- position. When every slot has confirmed it, their rows can be deleted.
--
-- Locks: ROW EXCLUSIVE on the outbox, like any DELETE. Rows locked by other sessions are left for a later batch.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_delete_old(OUT deleted bigint, OUT kept_because text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off SET row_security = off AS $delete$
DECLARE
    settings outbox_cdc.outbox_upkeep;
    mark outbox_cdc.outbox_retention_mark;
    my_xid bigint;
    age_zero bigint;
    -- OFFSET keeps this an index lookup per row, however many ids are kept.
    not_kept text := format('NOT EXISTS (SELECT FROM (%s) AS kept WHERE kept.event_id = event.id::text OFFSET 0)',
        outbox_cdc.outbox_kept_query());
    batch tid[];
    audited record;
    oldest_xid bigint;
    released text;
    was_held boolean;
BEGIN
    deleted := 0;
    PERFORM outbox_cdc.outbox_upkeep_begins();
    PERFORM outbox_cdc.outbox_look_at_slots();
    IF EXISTS (SELECT FROM pg_class WHERE oid = 'public.outbox'::regclass AND relkind = 'p') THEN
        RETURN;
    END IF;
    SELECT * INTO audited FROM outbox_cdc.outbox_audited();
    released := format('EXISTS (SELECT FROM (%s) AS entry WHERE event_id = event.id::text OFFSET 0)', audited.released);
    kept_because := coalesce(
        (SELECT 'the polling relay publishes the outbox, and deletes published rows itself' FROM pg_attribute
         WHERE attrelid = 'public.outbox'::regclass AND attname = 'published_at' AND NOT atthasdef),
        outbox_cdc.outbox_slots_behind(NULL),
        CASE WHEN audited.before_xid = 0 THEN audited.reason END);
    IF kept_because IS NOT NULL THEN
        RETURN;
    END IF;
    PERFORM outbox_cdc.outbox_look_at_columns();
    not_kept := format('NOT %s AND %s', outbox_cdc.outbox_altered_rows(), not_kept);
    SELECT * INTO STRICT settings FROM outbox_cdc.outbox_upkeep;
    SELECT * INTO STRICT mark FROM outbox_cdc.outbox_retention_mark FOR UPDATE;
    my_xid := pg_current_xact_id()::text::bigint;
    -- age() counts from its first call in this transaction, which can be before the transaction got its id.
    age_zero := my_xid + age(pg_current_xact_id()::xid);

    -- Discard a mark that is in the future: it was restored from a server with other transaction ids and WAL positions.
    IF greatest(mark.confirmed_before, mark.pending_before) > my_xid
            OR mark.pending_lsn > pg_current_wal_insert_lsn() THEN
        mark := NULL;
    END IF;
    IF mark.pending_lsn IS NOT NULL AND outbox_cdc.outbox_slots_behind(mark.pending_lsn) IS NULL THEN
        mark.confirmed_before := mark.pending_before;
        mark.pending_lsn := NULL;
    END IF;
    IF mark.pending_lsn IS NULL THEN
        mark.pending_before := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
        mark.pending_lsn := pg_current_wal_insert_lsn();
    END IF;
    UPDATE outbox_cdc.outbox_retention_mark SET confirmed_before = mark.confirmed_before,
        pending_before = mark.pending_before, pending_lsn = mark.pending_lsn;

    -- A very negative age means wraparound: the row is over two billion transactions old, and can be deleted. A slightly
    -- negative age means that the row is newer than this transaction, and may not be delivered yet.
    EXECUTE format('SELECT ARRAY(SELECT ctid FROM public.outbox AS event
        WHERE created_at < $1 AND (age(xmin) < -1000000000 OR $2 - age(xmin) < $3) AND %s AND NOT (%s)
        ORDER BY created_at LIMIT $4 FOR UPDATE SKIP LOCKED)', not_kept, released)
    INTO batch USING now() - settings.retention, age_zero,
        CASE WHEN audited.before_xid < mark.confirmed_before THEN audited.before_xid ELSE mark.confirmed_before END, settings.batch_rows;
    PERFORM outbox_cdc.outbox_note_large_rows('public.outbox', batch);
    PERFORM set_config('outbox_script.own_deletion', 'on', true);
    EXECUTE 'DELETE FROM public.outbox AS event WHERE ctid = ANY ($1) AND ' || not_kept USING batch;
    GET DIAGNOSTICS deleted = ROW_COUNT;
    PERFORM set_config('outbox_script.own_deletion', 'off', true);
    IF deleted = 0 AND EXISTS (SELECT FROM public.outbox WHERE created_at < now() - settings.retention) THEN
        EXECUTE format('SELECT $2 - age(xmin), %s FROM public.outbox AS event WHERE created_at < $1 AND %s ORDER BY created_at LIMIT 1',
            released, not_kept)
        INTO oldest_xid, was_held USING now() - settings.retention, age_zero;
        kept_because := CASE
            WHEN oldest_xid IS NULL OR batch <> '{}' THEN outbox_cdc.outbox_kept_reason()
            WHEN was_held OR oldest_xid >= audited.before_xid AND oldest_xid < mark.confirmed_before THEN audited.reason
            ELSE coalesce(outbox_cdc.outbox_slots_behind(mark.pending_lsn), 'the expired rows were written after the last slot check') END;
    END IF;
END
$delete$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_upkeep', 'outbox_cdc.outbox_retention_mark', 'outbox_cdc.outbox_kept_row',
    'outbox_cdc.outbox_kept_copy', 'outbox_cdc.outbox_large_row', 'outbox_cdc.outbox_letter_scan', 'outbox_cdc.outbox_presence'],
    ARRAY['outbox_cdc.outbox_keep_rows(text[])', 'outbox_cdc.outbox_letter_limit(int)',
    'outbox_cdc.outbox_release_rows(text[], text)', 'outbox_cdc.outbox_keep_only_copy(text)',
    'outbox_cdc.outbox_kept_query()', 'outbox_cdc.outbox_kept_reason()', 'outbox_cdc.outbox_note_large_rows(regclass, tid[])',
    'outbox_cdc.outbox_look_at_columns()', 'outbox_cdc.outbox_altered_rows()', 'outbox_cdc.outbox_lacks_events(name)', 'outbox_cdc.outbox_audited()',
    'outbox_cdc.outbox_lacks_audit()', 'outbox_cdc.outbox_audits()', 'outbox_cdc.outbox_upkeep_begins()', 'outbox_cdc.outbox_try_read(text)', 'outbox_cdc.outbox_look_at_slots()',
    'outbox_cdc.outbox_slots_behind(pg_lsn)', 'outbox_cdc.outbox_delete_old()', 'outbox_cdc.outbox_keep_events(name, pg_lsn, pg_lsn)']);

REVOKE ALL ON FUNCTION outbox_cdc.outbox_upkeep_begins(), outbox_cdc.outbox_look_at_slots(), outbox_cdc.outbox_slots_behind(pg_lsn),
    outbox_cdc.outbox_try_read(text), outbox_cdc.outbox_delete_old(), outbox_cdc.outbox_keep_events(name, pg_lsn, pg_lsn) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_keep_events(name, pg_lsn, pg_lsn) TO outbox_cdc, outbox_monitor;
REVOKE ALL ON FUNCTION outbox_cdc.outbox_keep_rows(text[]), outbox_cdc.outbox_kept_query(), outbox_cdc.outbox_kept_reason(),
    outbox_cdc.outbox_note_large_rows(regclass, tid[]) FROM PUBLIC;
REVOKE ALL ON FUNCTION outbox_cdc.outbox_letter_limit(int), outbox_cdc.outbox_look_at_columns(), outbox_cdc.outbox_altered_rows() FROM PUBLIC;
REVOKE ALL ON FUNCTION outbox_cdc.outbox_audits(), outbox_cdc.outbox_lacks_events(name), outbox_cdc.outbox_lacks_audit(), outbox_cdc.outbox_audited() FROM PUBLIC;
REVOKE ALL ON FUNCTION outbox_cdc.outbox_release_rows(text[], text), outbox_cdc.outbox_keep_only_copy(text) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_keep_only_copy(text) TO outbox_cdc;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_letter_limit(int), outbox_cdc.outbox_release_rows(text[], text) TO outbox_cdc;
GRANT SELECT ON outbox_cdc.outbox_kept_row TO outbox_cdc;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_keep_rows(text[]) TO outbox_cdc, outbox_monitor;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_lacks_audit() TO outbox_monitor;
GRANT SELECT ON outbox_cdc.outbox_upkeep, outbox_cdc.outbox_kept_row TO outbox_monitor;
GRANT SELECT, INSERT, UPDATE, DELETE ON outbox_cdc.outbox_presence TO outbox_monitor;

-- Record the columns now instead of at the next maintenance run, so that rows written after an upgrade expire normally.
DO $$ BEGIN PERFORM outbox_cdc.outbox_look_at_columns(); END $$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('25_upkeep.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
