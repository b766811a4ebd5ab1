-- Removes the pipeline from the database, and keeps the outbox's rows. PostgreSQL 14 to 18. Safe to reapply.
--
-- outboxctl schema remove runs this script, and then drop_unused_inbox.sql and drop_roles.sql.
--
-- Stop the writers, wait for delivery, then stop the connector or relay and the monitor. While any event is undelivered,
-- the script fails and changes nothing. It revokes INSERT from outbox_writer, because later events would not be published.
--
-- Removed: the registered slots and their publications, the guard, the outbox's checks, and the schema of the supporting objects.
-- Kept:    public.outbox with its attached and detached partitions; the inbox, which consumers may still need; the roles,
--          which other databases may share; and the privileges that script 60 set on pg_logical_emit_message.
--          A partitioned outbox also keeps outbox_partition and outbox_upkeep, which a reinstallation needs to add partitions.
--
-- Settings: outbox.accept_loss, off (default) or on; on skips the check for undelivered events.
-- Run as:   the role that applied the scripts, or the administrator who created the guard. Dropping a slot needs REPLICATION.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $uninstall$
DECLARE
    accept_loss constant text := lower(coalesce(nullif(current_setting('outbox.accept_loss', true), ''), 'off'));
    home constant regnamespace := to_regnamespace('outbox_cdc');
    -- An administrator who has not upgraded the guard leaves it beside the outbox.
    routines constant oid[] := ARRAY(SELECT oid FROM pg_proc
        WHERE pronamespace = home AND proowner = to_regrole('outbox_owner')
           OR pronamespace IN (home, to_regnamespace('public')) AND proname = (parse_ident('outbox_cdc.outbox_guard_publication'))[2]
           OR oid = to_regprocedure('public.outbox_emit(text, text, text, jsonb, jsonb, uuid)'));
    events constant regclass := to_regclass('public.outbox');
    has_registry constant boolean := EXISTS (SELECT FROM pg_attribute
        WHERE attrelid = to_regclass('outbox_cdc.outbox_slot') AND attname = 'registered_lsn');
    has_relay constant boolean := to_regclass('outbox_cdc.outbox_shard') IS NOT NULL;
    slots name[] := '{}';
    publications name[] := '{}';
    monitored regclass[] := ARRAY[to_regclass('outbox_cdc.outbox_partition'), to_regclass('outbox_cdc.outbox_upkeep')];
    problems text[];
    locked boolean;
    statement text;
BEGIN
    IF EXISTS (SELECT FROM pg_proc JOIN pg_roles r ON r.oid = proowner WHERE pg_proc.oid = to_regproc('outbox_cdc.outbox_event_is_legal')
            AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner') THEN
        RAISE EXCEPTION 'table public.outbox belongs to a pipeline with another name'
            USING ERRCODE = 'wrong_object_type', HINT = 'Run outboxctl schema remove, or print this script for that --name with outboxctl schema sql.';
    END IF;
    IF accept_loss NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.accept_loss is "%"', accept_loss
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF to_regproc('outbox_cdc.outbox_event_is_legal') IS NULL AND to_regproc(format('public.%I', 'outbox_event_is_legal')) IS NULL THEN
        RAISE NOTICE 'nothing is installed for public.outbox';
        RETURN;
    ELSIF to_regproc('outbox_cdc.outbox_event_is_legal') IS NULL
            OR to_regclass('outbox_cdc.outbox_schema_version') IS NULL AND accept_loss = 'off' THEN
        RAISE EXCEPTION 'public.outbox was installed by an earlier release'
            USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'Run outboxctl schema apply first.';
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE EXCEPTION 'this isolation level would hide events that commit while the script runs'
            USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'SET default_transaction_isolation = ''read committed''.';
    END IF;
    PERFORM pg_advisory_xact_lock(hashtextextended('outbox upkeep', 0));
    -- Fail if a row security policy would hide pending events.
    PERFORM set_config('row_security', 'off', true);
    IF has_registry THEN
        slots := ARRAY(SELECT slot_name FROM outbox_cdc.outbox_slot);
        publications := ARRAY(SELECT publication_name FROM outbox_cdc.outbox_slot);
    END IF;
    IF to_regclass('outbox_cdc.outbox_partition') IS NOT NULL THEN
        monitored := monitored || ARRAY(SELECT to_regclass(format('public.%I', partition_name)) FROM outbox_cdc.outbox_partition);
    END IF;

    problems := ARRAY(
        SELECT format('slot %s is active: stop its connector with outboxctl stop', slot_name) FROM pg_replication_slots
        WHERE slot_name = ANY (slots) AND database = current_database() AND active
        UNION ALL
        SELECT format('publication %s also publishes %I.%I: remove that table from it', pubname, schemaname, tablename)
        FROM pg_publication_tables WHERE pubname = ANY (publications)
          AND NOT (schemaname = 'public' AND tablename IN ('outbox', 'outbox_next', 'outbox_unpartitioned')));
    IF problems <> '{}' THEN
        RAISE EXCEPTION 'the pipeline of public.outbox is still in use'
            USING ERRCODE = 'object_in_use', DETAIL = array_to_string(problems, '; ');
    END IF;

    -- Check once without a lock, so that decoding a backlog does not block writers, and again with it.
    FOREACH locked IN ARRAY ARRAY[false, true] LOOP
        IF locked AND has_registry AND events IS NOT NULL THEN
            PERFORM outbox_cdc.outbox_lock();
            -- Decoding sees only flushed WAL, and an asynchronous commit is flushed within three WAL writer cycles.
            PERFORM pg_sleep_for(3 * current_setting('wal_writer_delay')::interval);
        END IF;
        CONTINUE WHEN accept_loss = 'on';
        IF slots <> '{}' THEN
            PERFORM outbox_cdc.outbox_look_at_slots();
            problems := array_remove(ARRAY[outbox_cdc.outbox_slots_behind(NULL)], NULL);
            IF problems = '{}' THEN
                -- In pgoutput, I starts an inserted row, and M a logical message, whose prefix begins at byte 11, or 15 if its
                -- transaction is streamed. Streaming keeps large transactions off the disk, and counts their events even if they abort.
                problems := ARRAY(SELECT format('slot %s has %s undelivered event(s)', slot_name, count(*))
                    FROM outbox_cdc.outbox_slot, pg_logical_slot_peek_binary_changes(slot_name, NULL, NULL,
                        'proto_version', '2', 'streaming', 'on', 'publication_names', quote_ident(publication_name), 'messages', 'true')
                    WHERE get_byte(data, 0) = ascii('I') OR get_byte(data, 0) = ascii('M') AND position(
                        (SELECT convert_to(outbox_cdc.outbox_installed_settings() ->> 'message_prefix', 'UTF8') || decode('00', 'hex'))
                        IN substr(data, 11)) IN (1, 5)
                    GROUP BY slot_name);
            END IF;
        ELSIF has_registry AND NOT EXISTS (
                SELECT FROM pg_attribute WHERE attrelid = events AND attname = 'published_at' AND NOT atthasdef) THEN
            problems := ARRAY(SELECT 'no slot is registered, so the delivery of the rows is unknown' FROM public.outbox LIMIT 1);
        END IF;
        IF has_relay THEN
            problems := problems || ARRAY(SELECT format('the relay has %s undelivered event(s)', count(*))
                FROM public.outbox WHERE published_at IS NULL OR published_at = 'infinity' HAVING count(*) > 0);
        END IF;
        IF to_regclass('outbox_cdc.outbox_waiting') IS NOT NULL THEN
            problems := problems || ARRAY(
                SELECT format('outbox_cdc.outbox_waiting lists %s held event(s)', count(*)) FROM outbox_cdc.outbox_waiting HAVING count(*) > 0);
        END IF;
        IF to_regclass('outbox_cdc.outbox_kept_row') IS NOT NULL THEN
            problems := problems || ARRAY(SELECT format('outbox_cdc.outbox_kept_row lists %s unresolved dead letter(s)', count(*))
                FROM outbox_cdc.outbox_kept_row HAVING count(*) > 0);
        END IF;
        IF problems <> '{}' THEN
            RAISE EXCEPTION 'public.outbox may have undelivered events'
                USING ERRCODE = 'object_not_in_prerequisite_state', DETAIL = array_to_string(problems, '; '),
                      HINT = 'Nothing has changed. Deliver, redrive or discard them, or SET outbox.accept_loss = on.';
        END IF;
    END LOOP;

    -- No statement uses CASCADE, so an object of yours that depends on one of these stops the script.
    FOR statement IN SELECT command FROM (
        SELECT 1, format('DROP EVENT TRIGGER %I', evtname) FROM pg_event_trigger WHERE evtfoid = ANY (routines)
        UNION ALL
        SELECT 2, format('DROP PUBLICATION %I', pubname) FROM pg_publication p WHERE pubname = ANY (publications)
        UNION ALL
        SELECT 3, format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass) FROM pg_trigger WHERE tgfoid = ANY (routines)
        UNION ALL
        SELECT 3, 'DROP INDEX IF EXISTS public.outbox_unpublished' WHERE has_relay
        UNION ALL
        -- Parent tables come first, because an inherited constraint cannot be dropped from a partition.
        SELECT 4 + coninhcount, format('ALTER TABLE %s DROP CONSTRAINT IF EXISTS %I', conrelid::regclass, conname)
        FROM pg_constraint c JOIN pg_depend ON classid = 'pg_constraint'::regclass AND objid = c.oid
        WHERE conname IN ('outbox_event_legal', 'outbox_sealed')
          AND refobjid IN (to_regproc('outbox_cdc.outbox_event_is_legal'), to_regproc('outbox_cdc.outbox_refuse'))
        UNION ALL
        SELECT CASE WHEN relkind = 'v' OR relname IN ('outbox_recovery_page', 'outbox_kept_copy') THEN 10 ELSE 11 END,
            format('DROP %s %s', CASE relkind WHEN 'v' THEN 'VIEW' WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, oid::regclass)
        FROM pg_class c WHERE relnamespace = home AND relkind IN ('r', 'v', 'S') AND relowner = 'outbox_owner'::regrole
          AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = ('pg_class'::regclass, c.oid, 'i') AND relkind = 'S')
          AND NOT (relname IN ('outbox_partition', 'outbox_upkeep') AND EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = events))
        UNION ALL
        SELECT 12, format('DROP ROUTINE %s', id::regprocedure) FROM unnest(routines) AS id
        UNION ALL
        SELECT 13, format('REVOKE ALL ON public.outbox FROM %I', rolname) FROM pg_roles
        WHERE rolname IN ('outbox_owner', 'outbox_writer', 'outbox_monitor', 'outbox_relay') AND has_registry
          AND oid <> (SELECT relowner FROM pg_class WHERE oid = events)
        UNION ALL
        -- Otherwise the tables that a partitioned outbox keeps would prevent DROP ROLE.
        SELECT 9, format('REVOKE ALL ON %s FROM outbox_monitor', oid::regclass) FROM pg_class
        WHERE oid = ANY (monitored) AND relowner = 'outbox_owner'::regrole AND to_regrole('outbox_monitor') IS NOT NULL
        ) AS steps (step, command) ORDER BY step
    LOOP
        EXECUTE statement;
    END LOOP;
    BEGIN
        DROP SCHEMA outbox_cdc;
    EXCEPTION WHEN dependent_objects_still_exist THEN
        RAISE NOTICE 'schema % remains, because it is not empty', home;
    END;

    -- Drop the slots last, because a rollback cannot restore them.
    PERFORM pg_drop_replication_slot(slot_name) FROM pg_replication_slots
    WHERE slot_name = ANY (slots) AND database = current_database();
    RAISE NOTICE 'removed the pipeline. Table public.outbox remains';
    FOR statement IN SELECT slot_name FROM pg_replication_slots WHERE database = current_database() LOOP
        RAISE NOTICE 'slot % was not registered for this outbox, and still retains WAL', statement;
    END LOOP;
END
$uninstall$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
