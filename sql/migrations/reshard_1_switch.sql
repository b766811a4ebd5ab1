-- Sends new rows to the shards that the scripts prepared with outbox.reshard = on, and closes the former publications.
-- PostgreSQL 15 to 18. Applied again it does nothing. See docs/how-to/maintain.md#shards.
--
-- The filters change under the table lock, so each transaction belongs to either the former slots or the new ones.
--
-- Settings: outbox.publication_name, as in 30_publication.sql.
-- Run as:   the role that applied the scripts.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

-- An omitted setting keeps its installed value. See 15_event_rules.sql.
DO $$ BEGIN
    PERFORM set_config('outbox_script.installed', '{}', false);
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_installed_settings')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        PERFORM set_config('outbox_script.installed', outbox_cdc.outbox_installed_settings()::text, false);
    END IF;
END $$;

DO $switch$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    base constant text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed ->> 'publication_name', 'outbox');
    former oid[];
    prepared oid[];
    closed oid[];
    problems text;
    column_list text;
    member record;
BEGIN
    IF EXISTS (SELECT FROM pg_proc JOIN pg_roles r ON r.oid = proowner WHERE pg_proc.oid = to_regproc('outbox_cdc.outbox_event_is_legal')
            AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner') THEN
        RAISE EXCEPTION 'table public.outbox belongs to a pipeline with another name'
            USING ERRCODE = 'wrong_object_type', HINT = 'Print this script for that --name with outboxctl schema sql --only migrations/reshard_1_switch.sql.';
    END IF;
    -- Lock out maintenance, which would report a gap if it saw a new row filter before outbox_slot records it.
    PERFORM pg_advisory_xact_lock(hashtextextended('outbox upkeep', 0));
    SELECT array_agg(oid) FILTER (WHERE note NOT LIKE 'resharding: %'), array_agg(oid) FILTER (WHERE note = 'resharding: prepared'),
        array_agg(oid) FILTER (WHERE note LIKE 'resharding: closed %') INTO former, prepared, closed
    FROM pg_publication, coalesce(obj_description(oid, 'pg_publication'), '') AS note
    WHERE regexp_replace(pubname, '_[0-9]+_of_[0-9]+$', '') = base;
    IF prepared IS NULL AND closed IS NOT NULL THEN
        RETURN;
    ELSIF prepared IS NULL OR former IS NULL THEN
        RAISE EXCEPTION 'no change of shards is prepared for publication %', base
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'Apply the scripts with the new outbox.shards and outbox.reshard = on.';
    END IF;

    PERFORM outbox_cdc.outbox_look_at_slots();
    PERFORM outbox_cdc.outbox_lock();
    SELECT concat_ws('; ', outbox_cdc.outbox_slots_behind(NULL), string_agg(pubname || CASE
            WHEN r.slot_name IS NULL THEN ' has no registered slot: apply 40_slot.sql and 50_grants.sql'
            WHEN EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid <> 'public.outbox'::regclass)
                THEN ' also publishes another table: remove that first'
            WHEN EXISTS (SELECT FROM outbox_cdc.outbox_slot o WHERE o.publication_name = pubname AND o.slot_name <> pubname)
                THEN ' has a second slot, which would get no more events: give that its own publication'
            WHEN p.oid = ANY (former) THEN NULL
            WHEN s.active THEN ' has a running connector, which would overtake earlier events: stop it'
            WHEN coalesce(substring(pubname FROM '_[0-9]+_of_([0-9]+)$'), '1')::int <> cardinality(prepared)
                THEN ' is one of an incomplete set: apply the scripts again' END, '; ')) INTO problems
    FROM pg_publication p
    LEFT JOIN outbox_cdc.outbox_slot r ON r.slot_name = pubname AND r.publication_name = pubname
    LEFT JOIN pg_replication_slots s ON s.slot_name = pubname
    WHERE p.oid = ANY (former || prepared);
    IF problems <> '' THEN
        RAISE EXCEPTION 'the shards of publication % are not ready', base
            USING ERRCODE = 'object_not_in_prerequisite_state', DETAIL = problems,
                  HINT = 'Nothing has changed. Fix this and apply the script again.';
    END IF;

    SELECT '(' || string_agg(quote_ident(attname), ', ' ORDER BY attnum) || ')' INTO column_list
    FROM pg_publication_rel JOIN pg_attribute ON attrelid = prrelid AND attnum = ANY (prattrs) WHERE prpubid = former[1];
    FOR member IN
        SELECT oid, pubname, oid = ANY (former) AS closes, substring(pubname FROM '_([0-9]+)_of_[0-9]+$')::int AS shard
        FROM pg_publication WHERE oid = ANY (former || prepared)
    LOOP
        EXECUTE format('ALTER PUBLICATION %I SET TABLE public.outbox %s %s', member.pubname, column_list,
            CASE WHEN member.closes THEN 'WHERE (false)' WHEN member.shard IS NOT NULL THEN
                format('WHERE (abs(hashtext(COALESCE(aggregate_id, %L)) %% %s) = %s)', '', cardinality(prepared), member.shard - 1) END);
        -- All events of a former slot have committed before this position.
        EXECUTE format('COMMENT ON PUBLICATION %I IS %L', member.pubname,
            CASE WHEN member.closes THEN 'resharding: closed at ' || pg_current_wal_insert_lsn() END);
        -- The new filters together omit no row, and so need no comparison.
        UPDATE outbox_cdc.outbox_slot SET compared_xid = pg_current_xact_id()::text::bigint + 1 WHERE slot_name = member.pubname;
    END LOOP;
END
$switch$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
