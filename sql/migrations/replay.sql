-- Deletes the outbox's recent rows and inserts them again, so that a new slot delivers them. PostgreSQL 14 to 18.
-- Each run duplicates the events. Stop the writers first: see docs/how-to/recover-and-fail-over.md#without-outboxctl.
--
-- The rows follow their commit order. Rows without a commit timestamp follow their insert order, which is the same only
-- if writers lock the aggregate.
--
-- Settings: outbox.replay_since, required; rows created at or after this time are replayed.
--           outbox.replay_shard, optional; the name of one shard's publication, whose row filter then selects the rows.
-- Run as:   the role that applied the scripts.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $replay$
DECLARE
    since constant timestamptz := nullif(current_setting('outbox.replay_since', true), '');
    shard constant text := nullif(current_setting('outbox.replay_shard', true), '');
    events constant regclass := 'public.outbox';
    tracked constant boolean := current_setting('track_commit_timestamp');
    -- A row that is older than its table comes from a dump, and has the commit time of the restore.
    installed constant timestamptz := CASE WHEN tracked THEN (SELECT coalesce(pg_xact_commit_timestamp(xmin), '-infinity')
        FROM pg_attribute WHERE attrelid = events AND attnum = -1) END;
    -- These include any columns of your own.
    columns constant text := (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
        WHERE attrelid = events AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attname <> 'created_at');
    row_filter text := 'true';
    part regclass;
    place tid;
BEGIN
    IF EXISTS (SELECT FROM pg_proc JOIN pg_roles r ON r.oid = proowner WHERE pg_proc.oid = to_regproc('outbox_cdc.outbox_event_is_legal')
            AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner') THEN
        RAISE EXCEPTION 'table public.outbox belongs to a pipeline with another name'
            USING ERRCODE = 'wrong_object_type', HINT = 'Print this script for that --name with outboxctl schema sql --only migrations/replay.sql.';
    ELSIF since IS NULL THEN
        RAISE EXCEPTION 'setting outbox.replay_since is missing'
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'Set it to a time that precedes the last delivered event by more than your longest transaction.';
    END IF;
    IF shard IS NOT NULL THEN
        SELECT pg_get_expr(prqual, prrelid) INTO row_filter
        FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = shard AND prrelid = events;
        IF row_filter IS NULL THEN
            RAISE EXCEPTION 'setting outbox.replay_shard is "%", which is no shard of public.outbox', shard
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Use the publication.name of the shard''s connector.';
        END IF;
    END IF;

    -- A stored event may have a header that the outbox now reserves. Its check exempts this setting, as for a restore.
    SET LOCAL check_function_bodies = off;
    PERFORM set_config('outbox_script.own_deletion', 'on', true);
    EXECUTE format('CREATE TEMPORARY TABLE again AS
        SELECT %s, created_at, created_at AS again_committed, 0::bigint AS again_command, ctid AS again_place
        FROM public.outbox WITH NO DATA', columns);
    -- One by one, because a query of the outbox omits the partitions that retention has detached, or has begun to.
    FOR part IN
        SELECT oid FROM pg_class WHERE oid = events
            OR oid IN (SELECT inhrelid FROM pg_inherits WHERE inhparent = events)
            OR oid IN (SELECT to_regclass(format('public.%I', partition_name)) FROM outbox_cdc.outbox_partition WHERE dropped_at IS NULL)
    LOOP
        EXECUTE format('INSERT INTO pg_temp.again
            SELECT %s, created_at, coalesce(CASE WHEN created_at > $2 THEN %s END, created_at), cmin::text::bigint, ctid
            FROM ONLY %s WHERE created_at >= $1 AND (%s)',
            columns,
            -- Retention records the commit time of the rows that it copies.
            coalesce((SELECT attname::text FROM pg_attribute WHERE attrelid = part AND attname = 'original_commit'),
                'pg_xact_commit_timestamp(xmin)'),
            part, row_filter) USING since, installed;
        EXECUTE format('DELETE FROM ONLY %s WHERE created_at >= $1 AND (%s) AND id IN (SELECT id FROM pg_temp.again)',
            part, row_filter) USING since;
    END LOOP;
    PERFORM set_config('outbox_script.own_deletion', 'off', true);
    -- One statement for each row, so that the rows keep their order in a later replay.
    FOR place IN SELECT ctid FROM pg_temp.again ORDER BY again_committed, created_at, again_command, again_place LOOP
        EXECUTE format('INSERT INTO public.outbox (%1$s, created_at) OVERRIDING SYSTEM VALUE
            SELECT %1$s, clock_timestamp() FROM pg_temp.again WHERE ctid = $1', columns) USING place;
    END LOOP;
    DROP TABLE pg_temp.again;
END
$replay$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
