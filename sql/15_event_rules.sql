-- 15  Event validation rules. PostgreSQL 14 to 18. May be applied again at any time.
--
-- These rules reject, at write time, events that the router could only send to the dead-letter topic, so the application
-- gets an error that explains the fix. 20_outbox.sql installs them as the outbox's check constraint.
--
-- Because this script is the first to create objects, it also creates the schema for everything but the outbox itself, and
-- outbox_schema_version, where the scripts record their version and settings. It moves the objects of releases before 0.13.0
-- into that schema, in one step.
--
-- Settings: none; the limits are arguments.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $schema$
DECLARE
    other_owner constant name := (SELECT min(rolname) FROM pg_proc f JOIN pg_roles r ON r.oid = proowner
        WHERE proname = 'outbox_event_is_legal' AND pronamespace IN (to_regnamespace('public'), to_regnamespace('outbox_cdc'))
          AND rolname ~ 'outbox[_]owner$' AND rolname <> 'outbox_owner');
    home regnamespace := to_regnamespace('outbox_cdc');
    home_owner regrole;
    table_owner regrole;
    -- Each table of an earlier release is recognized by one column, because an application's table may have its name.
    tables constant text[] := '{{schema_version, given}, {slot, registered_lsn}, {slot_log, to_lsn}, {server_offset, offset_val},
        {upkeep, only_row}, {retention_mark, only_row}, {partition, sealed_lsn}, {kept_row, kept_at}, {kept_copy, columns},
        {large_row, row_xmin}, {letter_scan, next_offset}, {held, hold_key}, {hold_schema, schema_id}, {hold_reader, first_step},
        {hold_decision, new_event_id}, {waiting, releasing}, {audit_state, routed_xid}, {audit_mark, before_xid},
        {audit_event, found_at}, {shard, leased_until}, {relay, alive_until}, {relay_topic, lost_at},
        {dead_letter, letter_fingerprint}, {origin, first_xact}, {recovery, list_id}, {recovery_page, list_id}, {recovery_stop, slot_name}}';
    routines constant text[] := '{adopt, refuse, event_is_legal, read_settings, installed_settings, record_script, lock,
        publication_changed, upkeep_begins, try_read, look_at_slots, keep_events, keep_rows, keep_only_copy, release_rows, letter_limit,
        audits, kept_query, kept_reason, note_large_rows, lacks_events, audited, slots_behind, look_at_columns, altered_rows, delete_old,
        make_partitions, close_partition, show_partition, detach_partition, reduce_partition, drop_partitions, note_kept, maintain,
        replay_count, shard_of, wake_relays, number_at_commit, recovery_open, recovery_rows, recovery_end}';
    -- The qualified name of such an object in a routine's source, with or without quotes.
    reference constant text := format('(?<![\w"])("?)%s\1[.]("?)(%s_(?:%s))\2(?![\w"])', 'public', 'outbox',
        array_to_string(ARRAY(SELECT unnest(tables[:][1:1])) || routines, '|'));
    old_tables regclass[];
    old_routines oid[];
    reader text;
    statement text;
    callers constant text[] := ARRAY[current_setting('lock_timeout'), current_setting('check_function_bodies')];
BEGIN
    IF other_owner IS NOT NULL THEN
        RAISE EXCEPTION 'table public.outbox belongs to another pipeline, owned by %', other_owner
            USING ERRCODE = 'duplicate_table',
                HINT = 'To continue that pipeline, run outboxctl schema apply with its --name, or without --name if you chose none. For a second one, pass another --table.';
    END IF;
    IF to_regnamespace('public') IS NULL THEN
        CREATE SCHEMA public;
    END IF;
    -- The owner needs CREATE to be given the outbox, and later to create partitions.
    IF NOT (has_schema_privilege('outbox_owner', 'public', 'USAGE')
            AND has_schema_privilege('outbox_owner', 'public', 'CREATE')) THEN
        GRANT USAGE, CREATE ON SCHEMA public TO outbox_owner;
    END IF;

    IF home IS NULL THEN
        CREATE SCHEMA outbox_cdc;
        home := to_regnamespace('outbox_cdc');
    END IF;
    home_owner := (SELECT nspowner FROM pg_namespace WHERE oid = home);
    IF home_owner <> 'outbox_owner'::regrole THEN
        IF pg_get_userbyid(home_owner) <> current_user
                OR EXISTS (SELECT FROM pg_class WHERE relnamespace = home AND NOT starts_with(relname, 'outbox_'))
                OR EXISTS (SELECT FROM pg_proc WHERE pronamespace = home AND NOT starts_with(proname, 'outbox_')) THEN
            RAISE EXCEPTION 'the outbox needs schema % for itself, but it is in use by %', home, home_owner
                USING ERRCODE = 'duplicate_schema',
                      HINT = format('Rename that schema, or choose another --table. If it is meant for the outbox, and every role may '
                          'look up its objects, run: ALTER SCHEMA %s OWNER TO outbox_owner;', home);
        END IF;
        ALTER SCHEMA outbox_cdc OWNER TO outbox_owner;
    END IF;
    -- Every writer runs the outbox's check and triggers. The tables and the other routines have privileges of their own.
    IF NOT has_schema_privilege(0, home, 'USAGE') THEN
        GRANT USAGE ON SCHEMA outbox_cdc TO PUBLIC;
    END IF;

    old_tables := ARRAY(
        SELECT c.oid FROM generate_subscripts(tables, 1) AS i
        JOIN pg_class c ON relnamespace = 'public'::regnamespace AND relname = ('outbox_' || tables[i][1])::name AND relkind IN ('r', 'v')
        JOIN pg_attribute ON attrelid = c.oid AND attname = tables[i][2]);
    old_routines := ARRAY(
        SELECT oid FROM unnest(routines) AS suffix
        JOIN pg_proc ON pronamespace = 'public'::regnamespace AND proname = ('outbox_' || suffix)::name
        WHERE proowner = 'outbox_owner'::regrole OR proowner IN (SELECT relowner FROM pg_class WHERE oid = ANY (old_tables)));
    -- Our programs take this procedure as the sign that the objects are in this schema.
    IF to_regproc('outbox_cdc.outbox_adopt') IS NOT NULL THEN
        IF to_regproc(format('public.%I', 'outbox_event_is_legal')) = ANY (old_routines) THEN
            RAISE EXCEPTION 'scripts before 0.13.0 have installed the supporting objects of public.outbox a second time, beside it'
                USING ERRCODE = 'duplicate_object',
                      HINT = format('Stop the programs of that release, and check that its tables hold no events. Then run: %s',
                          (SELECT string_agg(format('DROP %s IF EXISTS %s CASCADE;', kind, name), ' ') FROM (
                              SELECT 'TABLE', oid::regclass::text FROM pg_class WHERE oid = ANY (old_tables) AND relkind = 'r'
                              UNION ALL SELECT 'ROUTINE', id::regprocedure::text FROM unnest(old_routines) AS id) AS second (kind, name)));
        END IF;
        RETURN;
    END IF;
    -- Beside a table of your own, the repairs create their tables as its owner.
    table_owner := (SELECT relowner FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relname = 'outbox');
    IF NOT has_schema_privilege(table_owner, home, 'CREATE') THEN
        EXECUTE format('GRANT CREATE ON SCHEMA %s TO %s', home, table_owner);
    END IF;
    -- The outbox's owner, and a backup role that may read the application's new tables, must still be able to dump the database.
    FOR statement IN
        SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %s IN SCHEMA %s GRANT SELECT ON %s TO %s', creator::regrole, home,
            CASE kind WHEN 'r' THEN 'TABLES' ELSE 'SEQUENCES' END, grantee::regrole)
        FROM (
            SELECT defaclrole, defaclobjtype::text, grantee FROM pg_default_acl, aclexplode(defaclacl)
            WHERE defaclnamespace = 'public'::regnamespace AND pg_has_role(defaclrole, 'USAGE') AND grantee <> 0
            GROUP BY 1, 2, 3 HAVING bool_and(privilege_type = 'SELECT')
            UNION SELECT oid, kind, table_owner::oid FROM pg_roles, unnest('{r, S}'::text[]) AS kind
            WHERE rolname = current_user AND NOT pg_has_role(table_owner, 'outbox_owner', 'USAGE')) AS readers (creator, kind, grantee)
    LOOP
        EXECUTE statement;
    END LOOP;
    IF old_tables = '{}' AND old_routines = '{}' THEN
        RETURN;
    END IF;

    -- A plugin before 0.13.0 would not find its held events, and Debezium Server has the name of its offset table in its settings.
    IF to_regclass(format('public.%I', 'outbox_slot')) = ANY (old_tables) THEN
        EXECUTE format($$SELECT min(slot_name) FROM public.%I r JOIN pg_replication_slots USING (slot_name), to_jsonb(r) AS j
            WHERE active AND ($1 OR j #>> '{receipt,lsn}' = j ->> 'delivered_lsn' AND j #> '{receipt,follows_tables}' IS NULL)$$, 'outbox_slot')
        INTO reader USING to_regclass(format('public.%I', 'outbox_server_offset')) = ANY (old_tables);
    END IF;
    IF reader IS NOT NULL THEN
        RAISE EXCEPTION 'slot % is read by a plugin before 0.13.0 or by Debezium Server, which would not find their tables in schema %',
                reader, home
            USING ERRCODE = 'object_in_use',
                  HINT = 'Upgrade the plugin on every worker first, or stop that reader. If the task has just restarted, retry in a few seconds. See docs/how-to/upgrade.md#from-0120.';
    END IF;

    -- Wait only briefly for each lock, because the connector and the relay queue behind the ones already taken.
    PERFORM set_config('lock_timeout', '50ms', true), set_config('check_function_bodies', 'off', true);
    FOR attempt IN 1..20 LOOP
        BEGIN
            FOR statement IN
                SELECT format('ALTER TABLE %s SET SCHEMA %s', name, home) FROM unnest(old_tables) AS name
                -- A write must not run the relay's trigger between a routine's move and the change of its callers.
                UNION ALL SELECT 'LOCK TABLE public.outbox' FROM pg_trigger WHERE tgfoid = ANY (old_routines)
                UNION ALL SELECT format('ALTER ROUTINE %s SET SCHEMA %s', id::regprocedure, home) FROM unnest(old_routines) AS id
            LOOP
                EXECUTE statement;
            END LOOP;
            EXIT;
        EXCEPTION WHEN lock_not_available THEN
            IF attempt = 20 THEN
                RAISE EXCEPTION 'could not lock the supporting tables of public.outbox to move them to schema %', home
                    USING ERRCODE = 'lock_not_available', HINT = 'End the long transactions, such as a dump, and apply this script again.';
            END IF;
            PERFORM pg_sleep(0.05 * attempt);
        END;
    END LOOP;
    -- The routines must keep working until a later script replaces them, and no script replaces those of a recovery list.
    FOR statement IN
        SELECT regexp_replace(pg_get_functiondef(oid), reference, format('%s."\3"', home), 'g') FROM pg_proc
        WHERE oid = ANY (old_routines) OR oid = to_regprocedure('public.outbox_emit(text, text, text, jsonb, jsonb, uuid)')
    LOOP
        EXECUTE statement;
    END LOOP;
    PERFORM set_config('lock_timeout', callers[1], true), set_config('check_function_bodies', callers[2], true);
    RAISE NOTICE 'moved the supporting tables and routines of public.outbox to schema %', home;
END
$schema$;

-- Transfers internal tables and routines to the owner role, and revokes what ALTER DEFAULT PRIVILEGES granted on them. A
-- role that only gets SELECT keeps it if it may use the application's schema, because pg_dump by a backup role fails on a single
-- unreadable table. Grants to other roles stay. Each script decides whether PUBLIC may execute its routines.
CREATE OR REPLACE PROCEDURE outbox_cdc.outbox_adopt(tables text[], routines text[])
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $adopt$
DECLARE
    item record;
    revoked text;
BEGIN
    -- Versioned installation. outboxctl trusts outbox_schema_version only if this procedure's source contains those two words, so keep
    -- them. Scripts before 0.4.0 replace the procedure without updating that table.
    FOR item IN
        SELECT format('TABLE %s', oid::regclass) AS name, CASE relkind WHEN 'S' THEN 'S' ELSE 'r' END AS kind,
            relowner AS owner, relacl AS acl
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
        WHERE (grantee <> 0 OR item.kind <> 'f')
          AND pg_get_userbyid(grantee) NOT IN ('outbox_owner', 'outbox_cdc', 'outbox_monitor', 'outbox_relay')
          AND grantee IN (SELECT d.grantee FROM pg_default_acl, aclexplode(defaclacl) d
              WHERE defaclobjtype::text = item.kind AND defaclnamespace IN (0, 'public'::regnamespace)
                AND d.grantee <> defaclrole AND (d.privilege_type <> 'SELECT' OR NOT has_schema_privilege(d.grantee, 'public', 'USAGE')));
        IF revoked IS NOT NULL THEN
            EXECUTE format('REVOKE ALL ON %s FROM %s CASCADE', item.name, revoked);
            RAISE NOTICE 'revoked default privileges on % from %', item.name, revoked;
        END IF;
    END LOOP;
END
$adopt$;
REVOKE ALL ON PROCEDURE outbox_cdc.outbox_adopt(text[], text[]) FROM PUBLIC;

-- Raises the error for a rejected row. Payload and header values never appear in the message or the server log.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_refuse(rule text, actual text) RETURNS boolean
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
        ('outbox_headers_reserved', 'headers', 'a header has a reserved name', 'The router would drop it.',
            'Rename or omit it. Reserved in any letter case: id, eventType, outbox.* and __debezium.*'),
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

-- One function checks all rules, because every INSERT initializes each check constraint, which costs more than evaluating
-- it. The function omits SET search_path, also for speed. Calls to polymorphic functions are therefore schema-qualified: a
-- user's function with the same name and exact argument types would otherwise take precedence.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_event_is_legal(aggregate_type text, aggregate_id text, event_type text,
    payload anyelement, headers jsonb, max_type_length int, max_record_bytes int, null_payload boolean) RETURNS boolean
LANGUAGE plpgsql STABLE AS $legal$
DECLARE
    bytes bigint;
BEGIN
    -- PL/pgSQL initializes each operator that it reaches once per transaction, which costs more than evaluating it. So an
    -- ordinary event skips each group of rules with a short condition, which must be stricter than the group.
    IF (getdatabaseencoding() = 'UTF8'
            AND aggregate_type COLLATE "C" ~ '^[a-zA-Z0-9_-][a-zA-Z0-9._-]*$' AND octet_length(aggregate_type) <= max_type_length
            AND aggregate_id COLLATE "C" BETWEEN '!' AND '~') IS NOT TRUE THEN
        -- The server converts rows to UTF-8 for the connector. A row that it cannot convert would block the slot.
        IF getdatabaseencoding() <> 'UTF8' THEN
            BEGIN
                PERFORM convert_to(pg_catalog.concat_ws(' ', aggregate_type, aggregate_id, event_type, payload, headers), 'UTF8');
            EXCEPTION WHEN character_not_in_repertoire OR untranslatable_character THEN
                RETURN outbox_cdc.outbox_refuse('outbox_text_encoding', getdatabaseencoding()::text);
            END;
        END IF;
        -- A legal Kafka topic name. The collation keeps the ranges a-z and A-Z to ASCII.
        IF aggregate_type COLLATE "C" !~ '^[a-zA-Z0-9._-]+$' OR aggregate_type IN ('.', '..') THEN
            RETURN outbox_cdc.outbox_refuse('outbox_aggregate_type_legal', aggregate_type);
        END IF;
        IF char_length(aggregate_type) > max_type_length THEN
            RETURN outbox_cdc.outbox_refuse('outbox_aggregate_type_length', char_length(aggregate_type)::text);
        END IF;
        -- The whitespace characters of java.lang.String.isBlank, which the router uses for the same rule.
        IF aggregate_id COLLATE "C"
                !~ '[^\t-\r\u001c- \u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000]' THEN
            RETURN outbox_cdc.outbox_refuse('outbox_aggregate_id_not_blank', NULL);
        END IF;
    END IF;
    IF headers IS NOT NULL THEN
        IF headers::text COLLATE "C" ~* '^[^{]|"(id"|eventt|outbox[.]|__)' THEN
            IF jsonb_typeof(headers) NOT IN ('object', 'null') THEN
                RETURN outbox_cdc.outbox_refuse('outbox_headers_object', jsonb_typeof(headers));
            END IF;
            -- A stored event may have such a name, so a replay and the restore of a dump, which turns that setting off, are exempt.
            IF jsonb_typeof(headers) = 'object' AND NOT jsonb_exists(headers, 'outbox-replay')
                    AND current_setting('check_function_bodies')::boolean THEN
                IF EXISTS (SELECT FROM jsonb_object_keys(headers) AS header
                        WHERE header COLLATE "C" ~* '^(id$|eventtype$|outbox[.]|__debezium[.])') THEN
                    RETURN outbox_cdc.outbox_refuse('outbox_headers_reserved', NULL);
                END IF;
            END IF;
        END IF;
    END IF;
    -- A row is never smaller than its values, and an array holds them uncompressed.
    IF payload IS NOT NULL AND pg_catalog.pg_column_compression(payload) IS NULL AND pg_catalog.pg_column_compression(headers) IS NULL
            AND pg_catalog.pg_column_size(ROW(ARRAY[aggregate_id, event_type], payload, headers)) <= max_record_bytes / 500 THEN
        RETURN true;
    END IF;
    IF payload IS NULL AND NOT null_payload THEN
        RETURN outbox_cdc.outbox_refuse('outbox_payload_not_null', NULL);
    END IF;
    -- Skip the conversion to text if the stored size is under 1/500 of the limit. Only JSON numbers with 10,000 or more
    -- digits expand by a larger factor. A compressed value, copied from another table, is always measured.
    bytes := octet_length(aggregate_id) + coalesce(octet_length(event_type), 0);
    IF bytes + coalesce(pg_catalog.pg_column_size(payload), 0) + coalesce(pg_catalog.pg_column_size(headers), 0)
                > max_record_bytes / 500
            OR pg_catalog.pg_column_compression(payload) IS NOT NULL
            OR pg_catalog.pg_column_compression(headers) IS NOT NULL THEN
        -- Never count less than the router does. It adds 10 bytes per header, more than the JSON punctuation, so headers
        -- count twice. The id and eventType headers take 67 bytes plus their variable text.
        bytes := bytes + 67 + coalesce(2 * octet_length(headers::text), 0);
        IF pg_catalog.pg_typeof(payload)::oid = 'bytea'::regtype::oid THEN
            bytes := bytes + coalesce(octet_length(payload), 0);
        ELSE
            bytes := bytes + coalesce(octet_length(payload::text), 0);
        END IF;
        IF bytes > max_record_bytes THEN
            RETURN outbox_cdc.outbox_refuse('outbox_record_size', bytes::text);
        END IF;
    END IF;
    RETURN true;
END
$legal$;

-- A check constraint runs with the privileges of the inserting role.
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_refuse(text, text),
    outbox_cdc.outbox_event_is_legal(text, text, text, anyelement, jsonb, int, int, boolean) TO PUBLIC;

CALL outbox_cdc.outbox_adopt('{}', ARRAY['outbox_cdc.outbox_adopt(text[], text[])', 'outbox_cdc.outbox_refuse(text, text)',
    'outbox_cdc.outbox_event_is_legal(text, text, text, anyelement, jsonb, int, int, boolean)']);

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_schema_version (
    script     text        PRIMARY KEY,
    version    text        NOT NULL,
    settings   jsonb       NOT NULL, -- the settings in effect after the script
    given      jsonb       NOT NULL, -- settings passed to this run that the catalog cannot always show
    applied_at timestamptz NOT NULL DEFAULT clock_timestamp(),
    applied_by name        NOT NULL DEFAULT session_user
);
COMMENT ON TABLE outbox_cdc.outbox_schema_version IS 'The version and settings with which each script was last applied.';

-- Completes the recorded settings from the catalog. The catalog takes precedence, because releases before 0.4.0 recorded
-- nothing, and because operators also change slots and optional objects without the scripts.
-- outboxctl schema runs the same query, which it finds by its dollar-quote tag.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_read_settings(recorded jsonb, OUT settings jsonb)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $read$
BEGIN
    settings := recorded;
    IF to_regclass('outbox_cdc.outbox_slot') IS NULL THEN
        RETURN;
    END IF;
    EXECUTE $settings$
        SELECT recorded || jsonb_strip_nulls(jsonb_build_object(
            'payload_type', (SELECT atttypid::regtype::text FROM pg_attribute WHERE attrelid = t.oid AND attname = 'payload'),
            -- The check constraint records only the topic prefix's length, which is all that the scripts need.
            'topic_prefix', CASE WHEN length(prefix) = 249 - limits[1]::int THEN prefix ELSE repeat('x', 249 - limits[1]::int) END,
            'max_record_bytes', limits[2],
            'allow_null_payload', CASE limits[3] WHEN 'true' THEN 'on' WHEN 'false' THEN 'off' END,
            'slot_name', slot.name,
            'publication_name', regexp_replace(slot.publication_name, '_[0-9]+_of_[0-9]+$', ''),
            'publish_created_at', (SELECT CASE jsonb_typeof(to_jsonb(r) -> 'prattrs') WHEN 'null' THEN 'on' WHEN 'array' THEN
                    CASE WHEN to_jsonb(r) -> 'prattrs' @> to_jsonb(attnum) THEN 'on' ELSE 'off' END END
                FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid JOIN pg_attribute ON attrelid = prrelid
                WHERE prrelid = t.oid AND pubname = slot.publication_name AND attname = 'created_at'),
            'replication', CASE WHEN slot.name IS NULL AND EXISTS (SELECT FROM aclexplode(t.relacl)
                WHERE grantee = to_regrole('outbox_writer') AND privilege_type = 'INSERT') THEN 'off' ELSE 'on' END,
            'table_free', CASE WHEN emit.oid IS NULL THEN 'off' ELSE 'on' END,
            'message_prefix', (SELECT replace(replace(literal, repeat('''', 2), ''''), repeat(chr(92), 2), chr(92))
                FROM substring(emit.prosrc FROM 'emit_message[(]true, E{0,1}''(.*)'', content[)]') AS literal),
            'max_message_bytes', substring(emit.prosrc FROM 'octet_length[(]content[)] > ([0-9]+)'),
            'polling', CASE WHEN t.relkind = 'r' AND to_regclass('outbox_cdc.outbox_shard') IS NOT NULL
                AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = t.oid AND attname = 'published_at') THEN 'on' ELSE 'off' END,
            'polling_notify', CASE WHEN EXISTS (SELECT FROM pg_trigger WHERE tgrelid = t.oid AND tgname = 'outbox_wake_relays') THEN 'on'
                WHEN EXISTS (SELECT FROM aclexplode(t.relacl) WHERE grantee = to_regrole('outbox_relay')) THEN 'off' END))
        FROM (SELECT $1::jsonb AS recorded, '{}'::jsonb AS defaults) AS arguments
        CROSS JOIN coalesce(recorded ->> 'topic_prefix', 'outbox.event.') AS prefix
        LEFT JOIN pg_class t ON t.oid = to_regclass('public.outbox')
        LEFT JOIN pg_constraint c ON conrelid = t.oid AND conname = 'outbox_event_legal'
        LEFT JOIN regexp_match(pg_get_constraintdef(c.oid), 'headers, ([0-9]+), ([0-9]+), (true|false)') AS limits ON true
        LEFT JOIN pg_proc emit ON emit.oid = to_regprocedure('public.outbox_emit(text, text, text, jsonb, jsonb, uuid)')
        -- Of several registered slots, prefer the one with the default name, then the oldest.
        LEFT JOIN LATERAL (
            SELECT name, publication_name FROM outbox_cdc.outbox_slot, regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') AS name
            ORDER BY name <> coalesce(defaults ->> 'slot_name', 'outbox'), registered_at, slot_name LIMIT 1) AS slot ON true
    $settings$ INTO settings USING recorded;
END
$read$;

-- The values that the later scripts use for omitted settings. Those scripts check that this function and outbox_record_script
-- are available, because each can also be applied alone, to an older installation or by another role.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_installed_settings() RETURNS jsonb
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $installed$
    SELECT outbox_cdc.outbox_read_settings(coalesce(
            (SELECT settings FROM outbox_cdc.outbox_schema_version ORDER BY applied_at DESC LIMIT 1), '{}'))
        -- If publish_created_at was passed to this release's scripts, omitting it later resets it to off. To drop an outbox
        -- column, operators apply 30_publication.sql with it on, which removes the publication's column list, and afterwards
        -- without it, which restores the list.
        - ARRAY(SELECT 'publish_created_at' FROM outbox_cdc.outbox_schema_version
            WHERE version = '0.13.0' AND given ->> 'publish_created_at' IS NOT NULL)
$installed$;

CREATE OR REPLACE PROCEDURE outbox_cdc.outbox_record_script(script text, version text, given jsonb DEFAULT '{}')
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $record$
    INSERT INTO outbox_cdc.outbox_schema_version (script, version, settings, given)
    SELECT $1, $2, outbox_cdc.outbox_read_settings(outbox_cdc.outbox_installed_settings() || passed), passed
    FROM (SELECT coalesce(jsonb_object_agg(key, value), '{}') AS passed FROM jsonb_each_text($3) WHERE value <> '') AS run
    ON CONFLICT (script) DO UPDATE SET version = excluded.version, settings = excluded.settings, given = excluded.given,
        applied_at = excluded.applied_at, applied_by = excluded.applied_by
$record$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_schema_version'], ARRAY['outbox_cdc.outbox_read_settings(jsonb)',
    'outbox_cdc.outbox_installed_settings()', 'outbox_cdc.outbox_record_script(text, text, jsonb)']);
REVOKE ALL ON ROUTINE outbox_cdc.outbox_read_settings(jsonb), outbox_cdc.outbox_installed_settings(),
    outbox_cdc.outbox_record_script(text, text, jsonb) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_read_settings(jsonb), outbox_cdc.outbox_installed_settings() TO outbox_cdc; -- 40_slot.sql may run as outbox_cdc
GRANT SELECT ON outbox_cdc.outbox_schema_version TO outbox_cdc, outbox_monitor;

CALL outbox_cdc.outbox_record_script('15_event_rules.sql', '0.13.0');

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
