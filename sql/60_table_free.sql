-- 60  Events without a table: a function that emits them as logical messages. PostgreSQL 14 to 18. May be applied again at
-- any time. Does nothing unless the setting outbox.table_free is on or the function is already installed.
--
-- Any caller of pg_logical_emit_message could publish, so EXECUTE on it is revoked from PUBLIC and granted to
-- outbox_writer, outbox_cdc (for a heartbeat query) and outbox_monitor. Applications call public.outbox_emit, which applies
-- the rules of 15_event_rules.sql and a size limit, and emits within the transaction. Such an event exists only in the
-- WAL and cannot be replayed once the slot has passed it.
--
-- Settings (SET before this script, or see README.md):
--   outbox.table_free         off (default) or on; off leaves installed objects unchanged
--   outbox.message_prefix     outbox (default); the router's message.prefix must match it
--   outbox.topic_prefix       outbox.event. (default), as for 20_outbox.sql
--   outbox.max_message_bytes  450000 (default); escaping can double a message's size in a dead letter, which
--                             must stay below the router's max.record.bytes
--
-- Run as: a superuser, the owner of pg_logical_emit_message.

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

DO $table_free$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    table_free text := lower(coalesce(nullif(current_setting('outbox.table_free', true), ''), installed ->> 'table_free', 'off'));
    prefix text := coalesce(nullif(current_setting('outbox.message_prefix', true), ''), installed ->> 'message_prefix', 'outbox');
    max_bytes text := coalesce(nullif(current_setting('outbox.max_message_bytes', true), ''), installed ->> 'max_message_bytes', '450000');
    topic_prefix text := coalesce(nullif(current_setting('outbox.topic_prefix', true), ''), installed ->> 'topic_prefix', 'outbox.event.');
    emitter regprocedure;
BEGIN
    IF table_free NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.table_free is "%"', table_free
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF max_bytes !~ '^[1-9][0-9]{0,8}$' THEN
        RAISE EXCEPTION 'setting outbox.max_message_bytes is "%"', max_bytes
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use a whole number of bytes, such as 450000.';
    END IF;
    IF table_free = 'off' THEN
        RETURN;
    END IF;

    IF EXISTS (SELECT FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid
            WHERE prrelid = to_regclass('public.outbox') AND pubname ~ '_[0-9]+_of_[0-9]+$') THEN
        RAISE EXCEPTION 'public.outbox has shards, and every shard would deliver each table-free event'
            USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'Leave outbox.table_free off.';
    END IF;

    -- The function has text and bytea variants, with one more parameter from PostgreSQL 17.
    -- An upgrade that omits outbox.table_free leaves their privileges unchanged, and so needs no superuser.
    FOR emitter IN
        SELECT oid::regprocedure FROM pg_proc
        WHERE proname = 'pg_logical_emit_message' AND pronamespace = 'pg_catalog'::regnamespace
          AND current_setting('outbox.table_free', true) <> ''
    LOOP
        IF NOT EXISTS (SELECT FROM pg_proc p WHERE p.oid = emitter AND pg_has_role(p.proowner, 'USAGE')) THEN
            RAISE EXCEPTION 'role % cannot revoke EXECUTE on % from PUBLIC', current_user, emitter
                USING ERRCODE = 'insufficient_privilege',
                      DETAIL = 'Every role of the database could publish events.',
                      HINT = 'Apply this script as a superuser, or leave outbox.table_free off.';
        END IF;
        EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', emitter);
        EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO outbox_writer, outbox_cdc, outbox_monitor', emitter);
    END LOOP;

    EXECUTE format($create$
        CREATE OR REPLACE FUNCTION public.outbox_emit(
            aggregate_type text,
            aggregate_id   text,
            event_type     text,
            payload        jsonb,
            headers        jsonb DEFAULT NULL,
            -- UUIDv7, as in 20_outbox.sql, for the index of a consumer's inbox.
            id             uuid  DEFAULT encode(set_bit(set_bit(overlay(uuid_send(gen_random_uuid())
                PLACING substr(int8send((extract(epoch FROM clock_timestamp()) * 1000)::bigint), 3) FROM 1 FOR 6), 52, 1), 53, 1), 'hex')::uuid)
        RETURNS uuid LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $body$
        DECLARE
            missing text := CASE
                WHEN id IS NULL THEN 'id'
                WHEN aggregate_type IS NULL THEN 'aggregate_type'
                WHEN aggregate_id IS NULL THEN 'aggregate_id'
                WHEN payload IS NULL THEN 'payload'
            END;
            content bytea;
        BEGIN
            IF missing IS NOT NULL THEN
                RAISE EXCEPTION 'cannot emit the event: %% is NULL', missing USING ERRCODE = 'check_violation';
            END IF;
            -- Disable the record size rule here, because the message size is checked below.
            PERFORM outbox_cdc.outbox_event_is_legal(
                aggregate_type, aggregate_id, event_type, payload, headers, %3$s, 2147483647, false);
            content := convert_to(json_build_object(
                'id', id, 'aggregate_type', aggregate_type, 'aggregate_id', aggregate_id,
                'event_type', event_type, 'payload', payload, 'headers', headers)::text, 'UTF8');
            IF octet_length(content) > %1$s THEN
                RAISE EXCEPTION 'cannot emit the event: it has %% bytes, but the limit is %1$s', octet_length(content)
                    USING ERRCODE = 'program_limit_exceeded',
                          HINT = 'Store the content elsewhere and send a reference to it.';
            END IF;
            PERFORM pg_logical_emit_message(true, %2$L, content);
            -- A message's LSN is its end position, which is also the LSN of the next WAL record. If that record were a row
            -- of another subtransaction, it could be decoded first. An empty message separates the two.
            PERFORM pg_logical_emit_message(true, 'heartbeat', '');
            RETURN id;
        END
        $body$
    $create$, max_bytes, prefix, 249 - length(topic_prefix));
    ALTER FUNCTION public.outbox_emit(text, text, text, jsonb, jsonb, uuid) OWNER TO outbox_owner;
    REVOKE EXECUTE ON FUNCTION public.outbox_emit(text, text, text, jsonb, jsonb, uuid) FROM PUBLIC;
    GRANT EXECUTE ON FUNCTION public.outbox_emit(text, text, text, jsonb, jsonb, uuid) TO outbox_writer;
    COMMENT ON FUNCTION public.outbox_emit(text, text, text, jsonb, jsonb, uuid) IS
        'Emits an event as a logical message in the current transaction, and returns the event id.';
END
$table_free$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE'))
            AND lower(current_setting('outbox.table_free', true)) IS DISTINCT FROM 'off' THEN
        CALL outbox_cdc.outbox_record_script('60_table_free.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
