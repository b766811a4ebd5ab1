-- 40  The replication slot. PostgreSQL 14 to 18. May be applied again at any time.
--
-- Run this script in its own transaction: a logical slot cannot be created in a transaction that has written.
-- Slot creation waits for all open write transactions.
--
-- Events committed before the slot exists are never published, so applications get write access only in script 50.
-- This script refuses to recreate a registered slot that is missing, because that would hide a gap.
--
-- Settings (SET before this script, or see README.md):
--   outbox.replication       as in 10_roles.sql; off skips this script
--   outbox.slot_name         outbox (default)
--   outbox.publication_name  outbox (default); must exist already
--   outbox.slot_failover     on (default) or off; 17 and newer: standbys keep a copy of the slot
--
-- Run as: outbox_cdc or another role with REPLICATION, or a superuser. Needs wal_level = logical.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

-- An omitted setting keeps its installed value. See 15_event_rules.sql.
DO $$ BEGIN
    PERFORM set_config('outbox_script.installed', '{}', false);
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('public.outbox_installed_settings')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        PERFORM set_config('outbox_script.installed', public.outbox_installed_settings()::text, false);
    END IF;
END $$;

DO $slot$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    slot text := coalesce(nullif(current_setting('outbox.slot_name', true), ''), installed ->> 'slot_name', 'outbox');
    publication text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed ->> 'publication_name', 'outbox');
    failover_setting text := coalesce(nullif(current_setting('outbox.slot_failover', true), ''), installed ->> 'slot_failover', 'on');
    has_failover constant boolean := current_setting('server_version_num')::int >= 170000;
    existing record;
    problem text;
    remedy text;
    writers text;
BEGIN
    IF lower(current_setting('outbox.replication', true)) = 'off' THEN
        RETURN;
    END IF;
    IF slot !~ '^[a-z0-9_]{1,63}$' THEN
        RAISE EXCEPTION 'setting outbox.slot_name is "%"', slot
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'A slot name has 1 to 63 lower-case letters, digits and underscores.';
    END IF;
    IF lower(failover_setting) NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.slot_failover is "%"', failover_setting
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF to_regclass('public.outbox_slot') IS NULL THEN
        RAISE EXCEPTION 'table public.outbox_slot does not exist in database %', current_database()
            USING ERRCODE = 'undefined_table', HINT = 'Apply 20_outbox.sql first.';
    END IF;
    -- Loop over the shards that 30_publication.sql has created, or run once if there are none.
    FOR slot, publication IN
        SELECT slot || coalesce(substr(pubname, length(publication) + 1), ''), coalesce(pubname, publication)
        FROM (SELECT) AS once LEFT JOIN pg_publication ON regexp_replace(pubname, '_[0-9]+_of_[0-9]+$', '') = publication
        ORDER BY 1
    LOOP
        IF publication ~ '_[0-9]+_of_[0-9]+$' AND slot <> publication THEN
            RAISE EXCEPTION 'the slot of shard % cannot be named %', publication, slot
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Give outbox.slot_name the value of outbox.publication_name.';
        END IF;
        IF NOT EXISTS (SELECT FROM pg_publication WHERE pubname = publication) THEN
            RAISE EXCEPTION 'publication % does not exist in database %', publication, current_database()
                USING ERRCODE = 'undefined_object',
                      HINT = 'Apply 30_publication.sql first: a slot that is older than its publication cannot stream.';
        END IF;

        SELECT * INTO existing FROM pg_replication_slots WHERE slot_name = slot;
        IF FOUND THEN
            CASE
                WHEN existing.slot_type <> 'logical' THEN
                    problem := 'it is a physical slot';
                WHEN existing.database <> current_database() THEN
                    problem := format('it belongs to database %s, not to %s', existing.database, current_database());
                WHEN existing.plugin <> 'pgoutput' THEN
                    problem := format('its plugin is %s, not pgoutput', existing.plugin);
                WHEN existing.temporary THEN
                    problem := 'it is temporary';
                WHEN existing.wal_status = 'lost' THEN
                    problem := 'it is lost: the server has removed WAL that it had not delivered';
                    remedy := 'See "When a slot is lost or gone" in sql/README.md.';
                ELSE
                    NULL;
            END CASE;
            IF problem IS NOT NULL THEN
                RAISE EXCEPTION 'slot % exists and cannot be used for the outbox', slot
                    USING ERRCODE = 'object_not_in_prerequisite_state',
                          DETAIL = problem,
                          HINT = coalesce(remedy, 'Choose another name: SET outbox.slot_name = ''...'', and the same in '
                              'slot.name of the connector.');
            END IF;
            IF has_failover AND lower(failover_setting) = 'on' THEN
                IF NOT existing.failover THEN
                    RAISE WARNING 'slot % was created without failover, and this script does not change that', slot
                        USING HINT = 'Over a replication connection: ALTER_REPLICATION_SLOT ' || slot || ' (FAILOVER true)';
                END IF;
            END IF;
            CONTINUE;
        END IF;

        IF EXISTS (SELECT FROM public.outbox_slot WHERE slot_name = slot) THEN
            RAISE EXCEPTION 'slot % is registered in public.outbox_slot and does not exist', slot
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = 'Events that it had not delivered are still in the outbox. A new slot would not see them.',
                      HINT = 'See "When a slot is lost or gone" in sql/README.md.';
        END IF;
        IF current_setting('wal_level') <> 'logical' THEN
            RAISE EXCEPTION 'wal_level is %, a logical slot needs logical', current_setting('wal_level')
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = 'ALTER SYSTEM SET wal_level = logical, then restart the server. '
                          'For tests that publish nothing, SET outbox.replication = off.';
        END IF;

        SELECT string_agg(pid::text, ', ') INTO writers
        FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND pid <> pg_backend_pid();
        IF writers IS NOT NULL THEN
            RAISE NOTICE 'creating slot % waits for the open transactions of pid %', slot, writers;
        END IF;
        -- Check the privilege in a separate statement, because outbox_cdc may run this script and cannot read the outbox.
        IF has_table_privilege('public.outbox', 'SELECT') AND NOT EXISTS (SELECT FROM pg_publication
                WHERE pubname = publication AND obj_description(oid, 'pg_publication') = 'resharding: prepared') THEN
            IF EXISTS (SELECT FROM public.outbox) THEN
                RAISE WARNING 'existing rows of public.outbox precede slot % and will not be published', slot
                    USING HINT = 'To publish them, see step 3 of docs/how-to/recover-a-slot.md#without-outboxctl.';
            END IF;
        END IF;
        -- In a subtransaction: decoding concurrent DDL resets PostgreSQL's resource owner, which fails a plain DO block.
        BEGIN
            IF has_failover THEN
                EXECUTE 'SELECT pg_create_logical_replication_slot($1, ''pgoutput'', failover => $2)'
                    USING slot, lower(failover_setting) = 'on';
            ELSE
                PERFORM pg_create_logical_replication_slot(slot, 'pgoutput');
            END IF;
        EXCEPTION WHEN OTHERS THEN
            RAISE;
        END;
    END LOOP;
END
$slot$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
