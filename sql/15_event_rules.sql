-- 15  Event validation rules. PostgreSQL 14 to 18. May be applied again at any time.
--
-- The rules refuse at write time what the router could only send to the dead-letter topic, so that the application that
-- made the mistake sees it, in words that say what to do. 20_outbox.sql makes them the check of the outbox.
--
-- This script also prepares the schema, because it is the first to create objects there.
--
-- Settings: none; the limits are arguments.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $schema$
DECLARE
    other_owner name;
    taken text;
BEGIN
    IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'public') THEN
        CREATE SCHEMA public;
    END IF;
    SELECT rolname INTO other_owner FROM pg_class JOIN pg_roles r ON r.oid = relowner
    WHERE relnamespace = 'public'::regnamespace AND relname = 'outbox_slot'
      AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner';
    IF FOUND THEN
        RAISE EXCEPTION 'table public.outbox belongs to another pipeline, owned by %', other_owner
            USING ERRCODE = 'duplicate_table', HINT = 'Run outboxctl init with another --schema or --table.';
    END IF;
    -- An application's table may have the name of an internal one. Each of ours is recognized by one column.
    SELECT string_agg(name, ', ') INTO taken FROM (VALUES
        ('public.outbox_slot', 'registered_lsn'), ('public.outbox_slot_log', 'to_lsn'),
        ('public.outbox_upkeep', 'only_row'), ('public.outbox_retention_mark', 'only_row'),
        ('public.outbox_partition', 'sealed_lsn'), ('public.outbox_shard', 'leased_until'),
        ('public.outbox_relay', 'alive_until'), ('public.outbox_kept_row', 'kept_at'),
        ('public.outbox_large_row', 'row_xmin'), ('public.outbox_letter_scan', 'next_offset')) AS internal (name, marker)
    WHERE to_regclass(name) IS NOT NULL
      AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass(name) AND attname = marker);
    IF taken IS NOT NULL THEN
        RAISE EXCEPTION 'the outbox needs table names that are already in use: %', taken
            USING ERRCODE = 'duplicate_table', HINT = 'Run outboxctl init with another --schema or --table.';
    END IF;
    -- The owner needs CREATE to be given objects, and later to create partitions.
    IF NOT (has_schema_privilege('outbox_owner', 'public', 'USAGE')
            AND has_schema_privilege('outbox_owner', 'public', 'CREATE')) THEN
        GRANT USAGE, CREATE ON SCHEMA public TO outbox_owner;
    END IF;
END
$schema$;

-- Gives internal tables and routines to the owner role, and closes them to roles that ALTER DEFAULT PRIVILEGES names.
-- A role that only gets SELECT keeps it: pg_dump by a backup role fails on a single unreadable table.
-- Grants to other roles stay. Each script decides for itself whether PUBLIC may execute a routine.
CREATE OR REPLACE PROCEDURE public.outbox_adopt(tables text[], routines text[])
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $adopt$
DECLARE
    item record;
    revoked text;
BEGIN
    FOR item IN
        SELECT format('TABLE %s', oid::regclass) AS name, 'r' AS kind, relowner AS owner, relacl AS acl
        FROM pg_class WHERE oid = ANY (tables::regclass[])
        UNION ALL
        SELECT format('ROUTINE %s', oid::regprocedure), 'f', proowner, proacl
        FROM pg_proc WHERE oid = ANY (routines::regprocedure[])
    LOOP
        IF item.owner <> 'outbox_owner'::regrole THEN
            EXECUTE format('ALTER %s OWNER TO outbox_owner', item.name);
        END IF;
        SELECT string_agg(DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ', ') INTO revoked
        FROM aclexplode(item.acl)
        WHERE (grantee <> 0 OR item.kind = 'r')
          AND pg_get_userbyid(grantee) NOT IN ('outbox_owner', 'outbox_cdc', 'outbox_monitor', 'outbox_relay')
          AND grantee IN (SELECT d.grantee FROM pg_default_acl, aclexplode(defaclacl) d
              WHERE defaclobjtype::text = item.kind AND defaclnamespace IN (0, 'public'::regnamespace)
                AND d.grantee <> defaclrole AND d.privilege_type <> 'SELECT');
        IF revoked IS NOT NULL THEN
            EXECUTE format('REVOKE ALL ON %s FROM %s CASCADE', item.name, revoked);
            RAISE NOTICE 'revoked default privileges on % from %', item.name, revoked;
        END IF;
    END LOOP;
END
$adopt$;
REVOKE ALL ON PROCEDURE public.outbox_adopt(text[], text[]) FROM PUBLIC;

-- What a refused row is told. No value of payload or headers gets into the message, nor into the server's log.
CREATE OR REPLACE FUNCTION public.outbox_refuse(rule text, actual text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $refuse$
DECLARE
    said record;
BEGIN
    SELECT * INTO said FROM (VALUES
        ('outbox_aggregate_type_legal', 'aggregate_type', 'aggregate_type cannot be part of a topic name',
            format('It is "%s".', left(actual, 249)),
            'Use only a-z A-Z 0-9 . _ and -, and not "." or ".." alone: it becomes a part of the topic''s name.'),
        ('outbox_aggregate_type_length', 'aggregate_type', 'aggregate_type is too long for a topic name',
            format('It has %s characters.', actual),
            'The topic may have 249 characters, the prefix outbox.topic_prefix included. See sql/README.md.'),
        ('outbox_aggregate_id_not_blank', 'aggregate_id', 'aggregate_id is blank', 'It is empty or white space only.',
            'Write the id of the aggregate: it becomes the key, and events of one key keep their order.'),
        ('outbox_headers_object', 'headers', 'headers is not a JSON object', format('It is of type %s.', actual),
            'Write an object such as {"tenant": "a"}, or NULL for no headers.'),
        ('outbox_payload_not_null', 'payload', 'payload is NULL', 'Only tombstones have no payload.',
            'Write it in the INSERT itself, since an UPDATE is not published. For tombstones see '
            'outbox.allow_null_payload in sql/README.md.'),
        ('outbox_record_size', 'payload', 'the event is too large for a record',
            format('Key, payload and headers take %s bytes.', actual),
            'Keep the content elsewhere and send a reference to it. The limit is outbox.max_record_bytes, see '
            'sql/README.md, and max.record.bytes of the router.'),
        ('outbox_text_encoding', NULL, 'the event contains text that cannot be converted to UTF-8',
            format('The database encoding is %s.', actual),
            'Write valid text and check client_encoding. For binary data, use a bytea payload.'),
        ('outbox_sealed', 'created_at', 'created_at is outside the retention period', format('It is %s.', actual),
            'Omit created_at to use the current time. If it defaults to now(), start a new transaction.'))
        AS r (name, at_column, problem, detail, hint)
    WHERE name = rule;
    RAISE EXCEPTION 'event refused by "%": %', rule, coalesce(said.problem, 'it breaks this rule')
        USING ERRCODE = 'check_violation', SCHEMA = 'public', TABLE = 'outbox', CONSTRAINT = rule,
              COLUMN = coalesce(said.at_column, ''), DETAIL = coalesce(said.detail, ''), HINT = coalesce(said.hint, '');
END
$refuse$;

-- One function for all rules: a check of its own for each would have to be set up anew by every INSERT statement, which
-- costs more than to evaluate it. No SET search_path for the same reason; so what takes any type is named with its schema, since a
-- function of the same name in public would be nearer.
CREATE OR REPLACE FUNCTION public.outbox_event_is_legal(aggregate_type text, aggregate_id text, event_type text,
    payload anyelement, headers jsonb, max_type_length int, max_record_bytes int, null_payload boolean) RETURNS boolean
LANGUAGE plpgsql STABLE AS $legal$
DECLARE
    bytes bigint;
BEGIN
    -- Accepts ordinary events with few operators, because every transaction initializes each expression that it reaches.
    -- This must be stricter than the rules below, which decide everything else.
    IF getdatabaseencoding() = 'UTF8'
            AND aggregate_type COLLATE "C" ~ '^[a-zA-Z0-9_-][a-zA-Z0-9._-]*$'
            AND aggregate_id COLLATE "C" BETWEEN '!' AND '~'
            AND octet_length(aggregate_type || aggregate_id || coalesce(event_type, '')) <= max_type_length
            AND pg_catalog.pg_column_size(payload) <= max_record_bytes / 500 - max_type_length
            AND pg_catalog.pg_column_compression(payload) IS NULL THEN
        IF headers IS NULL THEN
            RETURN true;
        ELSIF jsonb_typeof(headers) = 'object' AND pg_catalog.pg_column_compression(headers) IS NULL
                AND pg_catalog.pg_column_size(payload) + pg_catalog.pg_column_size(headers)
                    <= max_record_bytes / 500 - max_type_length THEN
            RETURN true;
        END IF;
    END IF;
    -- The server converts rows to UTF-8 for the connector. A row that it cannot convert would block the slot.
    IF getdatabaseencoding() <> 'UTF8' THEN
        BEGIN
            PERFORM convert_to(pg_catalog.concat_ws(' ', aggregate_type, aggregate_id, event_type, payload, headers), 'UTF8');
        EXCEPTION WHEN character_not_in_repertoire OR untranslatable_character THEN
            RETURN public.outbox_refuse('outbox_text_encoding', getdatabaseencoding()::text);
        END;
    END IF;
    -- A legal Kafka topic name. The collation keeps the ranges a-z and A-Z to ASCII.
    IF aggregate_type COLLATE "C" !~ '^[a-zA-Z0-9._-]+$' OR aggregate_type IN ('.', '..') THEN
        RETURN public.outbox_refuse('outbox_aggregate_type_legal', aggregate_type);
    END IF;
    IF char_length(aggregate_type) > max_type_length THEN
        RETURN public.outbox_refuse('outbox_aggregate_type_length', char_length(aggregate_type)::text);
    END IF;
    -- The white space of java.lang.String.isBlank, which is what the router asks.
    IF aggregate_id COLLATE "C"
            !~ '[^\t-\r\u001c- \u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000]' THEN
        RETURN public.outbox_refuse('outbox_aggregate_id_not_blank', NULL);
    END IF;
    IF jsonb_typeof(headers) NOT IN ('object', 'null') THEN
        RETURN public.outbox_refuse('outbox_headers_object', jsonb_typeof(headers));
    END IF;
    IF payload IS NULL AND NOT null_payload THEN
        RETURN public.outbox_refuse('outbox_payload_not_null', NULL);
    END IF;
    -- Most events are so small that they need not be written as text to know that. Only numbers of ten thousand digits
    -- and more are longer as text by more than the factor that is left. What another table has compressed says nothing.
    bytes := octet_length(aggregate_id) + coalesce(octet_length(event_type), 0);
    IF bytes + coalesce(pg_catalog.pg_column_size(payload), 0) + coalesce(pg_catalog.pg_column_size(headers), 0)
                > max_record_bytes / 500
            OR pg_catalog.pg_column_compression(payload) IS NOT NULL
            OR pg_catalog.pg_column_compression(headers) IS NOT NULL THEN
        -- As the router counts, and never less: a header takes 10 bytes beside name and value, which the JSON around
        -- short ones does not have; the headers id and eventType take 67 beside their variable text.
        bytes := bytes + 67 + coalesce(2 * octet_length(headers::text), 0);
        IF pg_catalog.pg_typeof(payload)::oid = 'bytea'::regtype::oid THEN
            bytes := bytes + coalesce(octet_length(payload), 0);
        ELSE
            bytes := bytes + coalesce(octet_length(payload::text), 0);
        END IF;
        IF bytes > max_record_bytes THEN
            RETURN public.outbox_refuse('outbox_record_size', bytes::text);
        END IF;
    END IF;
    RETURN true;
END
$legal$;

-- Whoever inserts evaluates the check.
GRANT EXECUTE ON FUNCTION public.outbox_refuse(text, text),
    public.outbox_event_is_legal(text, text, text, anyelement, jsonb, int, int, boolean) TO PUBLIC;

CALL public.outbox_adopt('{}', ARRAY['public.outbox_adopt(text[], text[])', 'public.outbox_refuse(text, text)',
    'public.outbox_event_is_legal(text, text, text, anyelement, jsonb, int, int, boolean)']);

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
