-- Drops the slots and publications that reshard_1_switch.sql closed, once their events are delivered. Before the switch it drops
-- the prepared ones, which cancels the change. PostgreSQL 15 to 18. Applied again it does nothing. See docs/how-to/maintain.md#shards.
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

DO $retire$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    base constant text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed ->> 'publication_name', 'outbox');
    retired name[];
    problems text;
BEGIN
    IF EXISTS (SELECT FROM pg_proc JOIN pg_roles r ON r.oid = proowner WHERE pg_proc.oid = to_regproc('outbox_cdc.outbox_event_is_legal')
            AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner') THEN
        RAISE EXCEPTION 'table public.outbox belongs to a pipeline with another name'
            USING ERRCODE = 'wrong_object_type', HINT = 'Print this script for that --name with outboxctl schema sql --only migrations/reshard_2_retire.sql.';
    END IF;
    PERFORM pg_advisory_xact_lock(hashtextextended('outbox upkeep', 0));
    PERFORM outbox_cdc.outbox_look_at_slots();
    SELECT array_agg(pubname), string_agg('slot ' || pubname || CASE
            WHEN closed_at IS NOT NULL AND (r.owes_events OR outbox_cdc.outbox_publication_changed(pubname, r.compared_xid))
                THEN ' may have skipped events: run outboxctl slot recreate '
                '--replay-since for each new slot, then delete this one from outbox_cdc.outbox_slot'
            WHEN closed_at > s.confirmed_flush_lsn AND r.slot_name IS NOT NULL
                THEN format(' has not confirmed %s: let its connector run', closed_at)
            WHEN s.active THEN ' is in use: stop its connector'
            WHEN closed_at > r.delivered_lsn AND r.delivered_at > r.registered_at
                THEN format(' may have been advanced, because its connector has not recorded %s: start that, then stop it', closed_at)
            END, '; ') INTO retired, problems
    FROM pg_publication p
    CROSS JOIN obj_description(p.oid, 'pg_publication') AS note
    CROSS JOIN CAST(substring(note FROM '^resharding: closed at (.*)') AS pg_lsn) AS closed_at
    LEFT JOIN outbox_cdc.outbox_slot r ON r.slot_name = pubname
    LEFT JOIN pg_replication_slots s ON s.slot_name = pubname AND s.database = current_database()
    WHERE regexp_replace(pubname, '_[0-9]+_of_[0-9]+$', '') = base AND note LIKE 'resharding: %';
    IF problems IS NOT NULL THEN
        RAISE EXCEPTION 'the former slots of publication % are still needed', base
            USING ERRCODE = 'object_not_in_prerequisite_state', DETAIL = problems,
                  HINT = 'Nothing has changed. Fix this and apply the script again.';
    ELSIF retired IS NULL THEN
        RETURN;
    END IF;

    DELETE FROM outbox_cdc.outbox_slot WHERE slot_name = ANY (retired);
    PERFORM set_config('outbox.allow_publication_drop', 'on', true);
    EXECUTE 'DROP PUBLICATION ' || (SELECT string_agg(quote_ident(name), ', ') FROM unnest(retired) AS name);
    PERFORM set_config('outbox.allow_publication_drop', 'off', true);
    -- Drop the slots last, because a rollback cannot restore them.
    PERFORM pg_drop_replication_slot(slot_name) FROM pg_replication_slots
    WHERE slot_name = ANY (retired) AND database = current_database();
    RAISE NOTICE 'dropped slot and publication %', array_to_string(retired, ', ');
END
$retire$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
