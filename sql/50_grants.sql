-- 50  Registers the slot, then lets applications write. PostgreSQL 14 to 18. May be applied again at any time.
--
-- Fails if the slot is missing or lost, because events committed without it would not be published.
--
--   outbox_writer    INSERT on outbox, beside the SELECT from 20_outbox.sql
--   outbox_cdc       no privilege on outbox; REPLICATION is enough to read the slot
--   outbox_monitor   pg_monitor, and SELECT on outbox_slot and on the outbox columns that give an event's identity,
--                    commit order and time, but not on payload or headers
--
-- Settings (SET before this script, or see README.md):
--   outbox.replication       as in 10_roles.sql; off needs no slot, unless one is already registered
--   outbox.slot_name         outbox (default)
--   outbox.publication_name  outbox (default)
--   outbox.server_offsets    off (default); on creates the offset table for Debezium Server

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

DO $register$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    slot text := coalesce(nullif(current_setting('outbox.slot_name', true), ''), installed ->> 'slot_name', 'outbox');
    publication text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed ->> 'publication_name', 'outbox');
    existing record;
    problem text;
BEGIN
    IF lower(current_setting('outbox.replication', true)) = 'off' AND NOT EXISTS (SELECT FROM outbox_cdc.outbox_slot) THEN
        RAISE WARNING 'outbox.replication is off: no connector will publish the events in public.outbox';
        RETURN;
    END IF;
    -- Loop over the shards that 30_publication.sql has created, or run once if there are none.
    FOR slot, publication IN
        SELECT slot || coalesce(substr(pubname, length(publication) + 1), ''), coalesce(pubname, publication)
        FROM (SELECT) AS once LEFT JOIN pg_publication ON regexp_replace(pubname, '_[0-9]+_of_[0-9]+$', '') = publication
        ORDER BY 1
    LOOP
        SELECT * INTO existing FROM pg_replication_slots WHERE slot_name = slot;
        IF NOT FOUND THEN
            problem := 'it does not exist';
        ELSIF existing.slot_type <> 'logical' OR existing.plugin <> 'pgoutput' THEN
            problem := format('it is a %s slot with plugin %s, not a logical one with pgoutput',
                existing.slot_type, coalesce(existing.plugin, 'none'));
        ELSIF existing.database <> current_database() THEN
            problem := format('it belongs to database %s, not to %s', existing.database, current_database());
        ELSIF existing.wal_status = 'lost' THEN
            problem := 'it is lost';
        END IF;
        IF problem IS NOT NULL THEN
            RAISE EXCEPTION 'cannot grant write access to the outbox: slot % is not ready', slot
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = problem,
                      HINT = 'Apply 40_slot.sql first. Events written before the slot exists are never published.';
        END IF;

        INSERT INTO outbox_cdc.outbox_slot AS registered (slot_name, publication_name, registered_lsn)
        VALUES (slot, publication, existing.confirmed_flush_lsn)
        ON CONFLICT (slot_name) DO UPDATE SET publication_name = excluded.publication_name
            WHERE registered.publication_name <> excluded.publication_name;

        -- A new shard inherits first_registered_at from the pipeline's earlier slots, because it takes over their rows. The
        -- column may be missing, since a manual recovery can precede the upgrade of 20_outbox.sql.
        IF FOUND AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_slot'::regclass AND attname = 'first_registered_at') THEN
            UPDATE outbox_cdc.outbox_slot SET first_registered_at = (
                SELECT min(first_registered_at) FROM outbox_cdc.outbox_slot
                WHERE regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') = regexp_replace(slot, '_[0-9]+_of_[0-9]+$', ''))
            WHERE slot_name = slot;
        END IF;
    END LOOP;
END
$register$;

DO $offsets$
DECLARE
    wanted constant text := coalesce(nullif(current_setting('outbox.server_offsets', true), ''), 'off');
BEGIN
    IF lower(wanted) NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.server_offsets is "%"', wanted
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    ELSIF lower(wanted) = 'on' THEN
        -- Debezium's JDBC store rewrites the whole table, so each pipeline needs its own.
        CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_server_offset (
            id                text      PRIMARY KEY,
            offset_key        text,
            offset_val        text,
            record_insert_ts  timestamp NOT NULL,
            record_insert_seq int       NOT NULL
        );
        -- Commenting on the column also stops the script if an unrelated table has the name of the offset table.
        COMMENT ON COLUMN outbox_cdc.outbox_server_offset.offset_val IS 'How far Debezium Server has delivered.';
        CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_server_offset'], '{}');
        GRANT SELECT, INSERT, DELETE ON outbox_cdc.outbox_server_offset TO outbox_cdc;
    END IF;
END
$offsets$;

GRANT SELECT ON outbox_cdc.outbox_slot TO outbox_cdc, outbox_monitor;
GRANT INSERT ON public.outbox TO outbox_writer;
GRANT SELECT (id, aggregate_type, aggregate_id, created_at, xmin, xmax, cmin) ON public.outbox TO outbox_monitor;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('50_grants.sql', '0.13.0', jsonb_build_object(
            'slot_failover', current_setting('outbox.slot_failover', true), 'writers_lock', current_setting('outbox.writers_lock', true)));
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
