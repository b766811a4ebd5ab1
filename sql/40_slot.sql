-- 40  The replication slot. PostgreSQL 14 to 18. May be applied again at any time.
--
-- Run this script in its own transaction: a logical slot cannot be created in a transaction that has written.
-- Slot creation waits for all open write transactions.
--
-- Events committed before the slot exists are never published, so applications get write access only in script 50.
-- This script refuses to recreate a registered slot that is missing, or to create one beside rows, because that would hide a gap.
--
-- Settings (SET before this script, or see README.md):
--   outbox.replication       as in 10_roles.sql; off skips this script
--   outbox.slot_name         outbox (default)
--   outbox.publication_name  outbox (default); must exist already
--   outbox.slot_failover     on (default) or off; 17 and newer: standbys keep a copy of the slot
--   outbox.existing_rows     publish or delivered; what becomes of the rows that precede a new slot
--   outbox.writers_lock      off (default) or on; on states that writers lock the aggregate, in place of track_commit_timestamp
--
-- Run as: outbox_cdc or another role with REPLICATION, or a superuser. Needs wal_level = logical.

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

DO $slot$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    slot text := coalesce(nullif(current_setting('outbox.slot_name', true), ''), installed ->> 'slot_name', 'outbox');
    publication text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed ->> 'publication_name', 'outbox');
    failover_setting text := coalesce(nullif(current_setting('outbox.slot_failover', true), ''), installed ->> 'slot_failover', 'on');
    existing_rows constant text := lower(nullif(current_setting('outbox.existing_rows', true), ''));
    writers_lock constant text := lower(coalesce(nullif(current_setting('outbox.writers_lock', true), ''), installed ->> 'writers_lock', 'off'));
    needs_timestamps constant text := 'ALTER SYSTEM SET track_commit_timestamp = on, then restart the server. If every writer locks the '
        'aggregate (docs/how-to/write-events.md#lock-the-aggregate), SET outbox.writers_lock = on instead.';
    replays_in_order constant boolean := current_setting('track_commit_timestamp')::boolean OR writers_lock = 'on';
    has_failover constant boolean := current_setting('server_version_num')::int >= 170000;
    existing record;
    problem text;
    remedy text;
    writers text;
    skips_rows boolean;
    publish boolean := false;
    pipeline jsonb := '{}';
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
    IF existing_rows NOT IN ('publish', 'delivered') OR writers_lock NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.existing_rows is "%" and outbox.writers_lock is "%"', coalesce(existing_rows, ''), writers_lock
            USING ERRCODE = 'invalid_parameter_value', HINT = 'The first may be publish or delivered, the second on or off.';
    END IF;
    IF to_regclass('outbox_cdc.outbox_slot') IS NULL THEN
        RAISE EXCEPTION 'table outbox_cdc.outbox_slot does not exist in database %', current_database()
            USING ERRCODE = 'undefined_table', HINT = 'Apply 20_outbox.sql first.';
    END IF;
    IF existing_rows = 'publish' AND NOT has_table_privilege('outbox_cdc.outbox_slot', 'INSERT') THEN
        RAISE EXCEPTION 'role % cannot record that the existing rows are to be published', current_user
            USING ERRCODE = 'insufficient_privilege', HINT = 'Apply this script as a member of outbox_owner with REPLICATION.';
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
        pipeline := pipeline || jsonb_build_object(slot, publication);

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

        IF EXISTS (SELECT FROM outbox_cdc.outbox_slot WHERE slot_name = slot) THEN
            RAISE EXCEPTION 'slot % is registered in outbox_cdc.outbox_slot and does not exist', slot
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = 'Events that it had not delivered are still in the outbox. A new slot would not see them.',
                      HINT = 'See "When a slot is lost or gone" in sql/README.md.';
        END IF;
        IF current_setting('wal_level') <> 'logical' THEN
            RAISE EXCEPTION 'wal_level is %, a logical slot needs logical', current_setting('wal_level')
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = 'ALTER SYSTEM SET wal_level = logical, also enable track_commit_timestamp, then restart the server. '
                          'For tests that publish nothing, SET outbox.replication = off.';
        END IF;
        -- The installed settings still name the slot while a manual recovery or a major upgrade has unregistered it.
        IF NOT replays_in_order AND installed ->> 'slot_name' IS NULL AND NOT EXISTS (SELECT FROM outbox_cdc.outbox_slot) THEN
            RAISE EXCEPTION 'track_commit_timestamp is off, so a replay could reorder the events of an aggregate'
                USING ERRCODE = 'object_not_in_prerequisite_state', HINT = needs_timestamps;
        END IF;

        SELECT string_agg(pid::text, ', ') INTO writers
        FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND pid <> pg_backend_pid();
        IF writers IS NOT NULL THEN
            RAISE NOTICE 'creating slot % waits for the open transactions of pid %', slot, writers;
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

        -- The former shards, or the relay, publish the rows until a cutover.
        CONTINUE WHEN existing_rows = 'delivered'
            OR EXISTS (SELECT FROM pg_publication WHERE pubname = publication AND obj_description(oid, 'pg_publication') = 'resharding: prepared')
            OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'public.outbox'::regclass AND attname = 'published_at' AND NOT atthasdef
                AND to_regclass('outbox_cdc.outbox_shard') IS NOT NULL);
        -- Look only now, since rows can be committed while the creation waits. A rollback would not drop the slot.
        BEGIN
            IF has_table_privilege('public.outbox', 'SELECT') AND NOT row_security_active('public.outbox') THEN
                skips_rows := EXISTS (SELECT FROM public.outbox);
            ELSE
                skips_rows := pg_relation_size('public.outbox') > 0
                    OR EXISTS (SELECT FROM pg_partition_tree('public.outbox') WHERE pg_relation_size(relid) > 0);
            END IF;
            IF skips_rows AND existing_rows IS NULL THEN
                RAISE EXCEPTION 'public.outbox has rows that a new slot % would not publish', slot
                    USING ERRCODE = 'object_not_in_prerequisite_state',
                          HINT = 'To publish them, SET outbox.existing_rows = publish. If they were delivered, SET outbox.existing_rows = delivered.';
            END IF;
            publish := publish OR skips_rows;
        EXCEPTION WHEN OTHERS OR query_canceled THEN
            PERFORM pg_drop_replication_slot(slot);
            RAISE;
        END;
    END LOOP;

    -- Register the slots with a gap before them. The task then delivers nothing, and retention deletes nothing, until a recovery.
    -- This follows the loop, because a transaction that has written can create no slot.
    IF publish THEN
        INSERT INTO outbox_cdc.outbox_slot (slot_name, publication_name, registered_lsn, owes_events)
        SELECT key, value, '0/1', true FROM jsonb_each_text(pipeline) ON CONFLICT DO NOTHING;
        RAISE WARNING 'To publish the existing rows, deploy the connector and run outboxctl slot recover. Until then, the task fails with OFFSET_GAP.';
    END IF;
    IF NOT replays_in_order THEN
        RAISE WARNING 'track_commit_timestamp is off, so a replay could reorder the events of an aggregate. To do: %', needs_timestamps;
    END IF;
END
$slot$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
