-- 20  The outbox and the registry of slots. PostgreSQL 14 to 18. May be applied again at any time.
--
-- An event is one row of public.outbox, inserted in the same transaction as the business change. A check constraint
-- applies the rules of 15_event_rules.sql and rejects rows that would become dead letters.
--
-- The outbox is a plain table or is partitioned by time. Scripts 25 and 26 install its maintenance.
--
-- Only the table's owner can write until the slot exists and 50_grants.sql grants INSERT to outbox_writer.
--
-- Settings (SET before this script, or see README.md):
--   outbox.payload_type        jsonb (default), json, text or bytea
--   outbox.allow_null_payload  off (default) or on; use on with the router's route.tombstone.on.empty.payload=true
--   outbox.max_record_bytes    1000000 (default): the router's max.record.bytes
--   outbox.topic_prefix        outbox.event. (default): the part of the topic name before aggregate_type
--   outbox.partition_by        none (default), day or hour; for a new outbox only
--
-- An existing outbox, such as that of application/outbox.sql, keeps its owner. It must have the seven columns below, and may
-- have more. Its rows are not checked.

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

DO $outbox$
DECLARE
    payload_type text := coalesce(nullif(current_setting('outbox.payload_type', true), ''), 'jsonb');
    partition_by text := lower(nullif(current_setting('outbox.partition_by', true), ''));
    is_partitioned boolean;
BEGIN
    IF partition_by NOT IN ('none', 'day', 'hour') THEN
        RAISE EXCEPTION 'setting outbox.partition_by is "%"', current_setting('outbox.partition_by')
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use none, day or hour.';
    END IF;
    IF payload_type NOT IN ('jsonb', 'json', 'text', 'bytea') THEN
        RAISE EXCEPTION 'setting outbox.payload_type is "%"', payload_type
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use jsonb, json, text or bytea.';
    END IF;
    SELECT relkind = 'p' INTO is_partitioned FROM pg_class WHERE oid = to_regclass('public.outbox');
    IF FOUND THEN
        IF is_partitioned IS DISTINCT FROM (partition_by <> 'none') AND partition_by IS NOT NULL THEN
            RAISE EXCEPTION 'setting outbox.partition_by is "%" and public.outbox already exists, %', partition_by,
                    CASE WHEN is_partitioned THEN 'partitioned' ELSE 'not partitioned' END
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = 'Omit the setting, or see docs/how-to/maintain.md#partition-an-existing-outbox.';
        END IF;
        RETURN;
    END IF;
    -- created_at uses clock_timestamp(), not now(), because a replay needs it to order the rows of one statement. A
    -- partitioned table's primary key must include the partition key. The id gets its default below.
    EXECUTE format('CREATE TABLE public.outbox (
        id             uuid        NOT NULL,
        aggregate_type text        NOT NULL,
        aggregate_id   text        NOT NULL,
        event_type     text,
        payload        %s,
        headers        jsonb,
        created_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
        CONSTRAINT outbox_pkey PRIMARY KEY %s', payload_type,
        CASE WHEN coalesce(partition_by, 'none') = 'none' THEN '(id))'
            ELSE '(id, created_at)) PARTITION BY RANGE (created_at)' END);
    IF coalesce(partition_by, 'none') = 'none' THEN
        -- Retention finds expired rows through this index.
        CREATE INDEX outbox_created_at ON public.outbox (created_at);
    END IF;
    -- Revoke default privileges now, before an application can depend on them.
    CALL outbox_cdc.outbox_adopt(ARRAY['public.outbox'], '{}');
    -- If the outbox was dropped and is being recreated, its maintenance settings still exist and must match.
    IF to_regclass('outbox_cdc.outbox_upkeep') IS NOT NULL THEN
        EXECUTE 'UPDATE outbox_cdc.outbox_upkeep SET partition_by = $1' USING nullif(partition_by, 'none');
    END IF;
END
$outbox$;

-- Validate an existing outbox table, and report all problems in one error.
DO $shape$
DECLARE
    payload_type text := nullif(current_setting('outbox.payload_type', true), '');
    problems text;
BEGIN
    SELECT string_agg(problem, '; ' ORDER BY place) INTO problems FROM (
        SELECT 0 AS place, CASE
                WHEN c.relkind NOT IN ('r', 'p') THEN 'it is not a table'
                WHEN c.relpersistence <> 'p' THEN 'it is UNLOGGED or temporary, so its rows never reach the WAL: '
                    || 'ALTER TABLE public.outbox SET LOGGED'
                WHEN NOT EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary)
                    THEN 'it has no primary key: ALTER TABLE public.outbox ADD PRIMARY KEY (id)'
            END AS problem
        FROM pg_class c WHERE c.oid = 'public.outbox'::regclass
        UNION ALL
        SELECT w.place, CASE
                WHEN a.attname IS NULL THEN format('column %s %s is missing', w.name, w.types[1])
                ELSE format('column %s is %s, not %s', w.name, format_type(a.atttypid, a.atttypmod),
                    array_to_string(w.types, ' or '))
            END
        FROM (VALUES
            (1, 'id', ARRAY['uuid']),
            (2, 'aggregate_type', ARRAY['text']),
            (3, 'aggregate_id', ARRAY['text']),
            (4, 'event_type', ARRAY['text']),
            (5, 'payload', CASE WHEN payload_type IS NULL THEN ARRAY['jsonb', 'json', 'text', 'bytea'] ELSE ARRAY[payload_type] END),
            (6, 'headers', ARRAY['jsonb']),
            (7, 'created_at', ARRAY['timestamp with time zone'])) AS w (place, name, types)
        LEFT JOIN pg_attribute a
            ON a.attrelid = 'public.outbox'::regclass AND a.attname = w.name AND NOT a.attisdropped
        WHERE a.attname IS NULL OR format_type(a.atttypid, a.atttypmod) <> ALL (w.types)) AS found
    WHERE problem IS NOT NULL;
    IF problems IS NOT NULL THEN
        RAISE EXCEPTION 'table public.outbox exists and is not the outbox of this pipeline'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  DETAIL = problems,
                  HINT = 'If the table is in use, see docs/how-to/switch-from-the-stock-router.md#keep-your-table. '
                      'Otherwise fix the listed problems, or give the new pipeline another name.';
    END IF;
END
$shape$;

-- Locks the outbox exclusively until the transaction ends. A plain ALTER TABLE would wait for every transaction that uses
-- the table, including a long pg_dump, and block all writers meanwhile. This function waits 50 ms, lets writers proceed, and
-- retries.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_lock() RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET lock_timeout = '50ms' AS $lock$
DECLARE
    attempts constant int := 100;
BEGIN
    FOR attempt IN 1..attempts LOOP
        BEGIN
            LOCK TABLE public.outbox IN ACCESS EXCLUSIVE MODE;
            RETURN;
        EXCEPTION WHEN lock_not_available THEN
            PERFORM pg_sleep(least(0.05 * attempt, 1));
        END;
    END LOOP;
    RAISE EXCEPTION 'could not lock public.outbox in % attempts', attempts
        USING ERRCODE = 'lock_not_available',
              HINT = 'Find the open transactions: SELECT pid, state, xact_start FROM pg_stat_activity '
                  'WHERE xact_start IS NOT NULL ORDER BY xact_start. Then apply this script again.';
END
$lock$;
REVOKE ALL ON FUNCTION outbox_cdc.outbox_lock() FROM PUBLIC;

-- A table of the application keeps its owner, and lends outbox_owner what retention and repairs need. TRIGGER also tells our
-- programs that the owner trusts that role's code, and so its supporting tables.
DO $adoption$
DECLARE
    owner constant regrole := (SELECT relowner FROM pg_class WHERE oid = 'public.outbox'::regclass);
    transfers constant text := (SELECT string_agg(format('ALTER TABLE %s OWNER TO outbox_owner;', relid), ' ' ORDER BY level)
        FROM pg_partition_tree('public.outbox'));
BEGIN
    IF owner = 'outbox_owner'::regrole THEN
        RETURN;
    ELSIF transfers IS NOT NULL AND pg_get_userbyid(owner) = current_user THEN
        -- The installer is a member of the new owner, and so loses nothing.
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE transfers;
        RETURN;
    ELSIF transfers IS NOT NULL THEN
        RAISE EXCEPTION 'table public.outbox is partitioned and belongs to %, but only its owner can maintain partitions', owner
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  -- outboxctl rolls a refused installation back, so the statements cannot rely on its roles.
                  HINT = format('Create the roles outbox_owner and outbox_writer unless they exist. Then run: '
                      'GRANT USAGE, CREATE ON SCHEMA public TO outbox_owner; GRANT outbox_writer TO %s; %s', owner, transfers);
    ELSIF NOT pg_has_role(owner, 'USAGE') THEN
        RAISE EXCEPTION 'table public.outbox belongs to %, and role % cannot add its check, triggers and publication', owner, current_user
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = format('Install as %s, or ask an administrator to run: GRANT %1$s TO %I;', owner, current_user);
    END IF;
    GRANT SELECT, INSERT, UPDATE, DELETE, TRIGGER ON public.outbox TO outbox_owner;
END
$adoption$;

DO $constraints$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    max_setting text := coalesce(nullif(current_setting('outbox.max_record_bytes', true), ''), installed ->> 'max_record_bytes', '1000000');
    prefix text := coalesce(nullif(current_setting('outbox.topic_prefix', true), ''), installed ->> 'topic_prefix', 'outbox.event.');
    allow_null_setting text := coalesce(nullif(current_setting('outbox.allow_null_payload', true), ''), installed ->> 'allow_null_payload', 'off');
    nullable record;
    arguments text;
    existing text;
BEGIN
    IF lower(allow_null_setting) NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.allow_null_payload is "%"', allow_null_setting
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF max_setting !~ '^[1-9][0-9]{3,8}$' THEN
        RAISE EXCEPTION 'setting outbox.max_record_bytes is "%"', max_setting
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use a number from 1000 to 999999999.';
    END IF;
    IF prefix COLLATE "C" !~ '^[a-zA-Z0-9._-]{1,200}$' THEN
        RAISE EXCEPTION 'setting outbox.topic_prefix is "%"', prefix
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use 1 to 200 characters from a-z A-Z 0-9 . _ and -.';
    END IF;

    -- ALTER TABLE blocks writers, so each one runs only if something must change.
    FOR nullable IN
        SELECT attname AS name FROM pg_attribute
        WHERE attrelid = 'public.outbox'::regclass AND NOT attnotnull
          AND attname IN ('aggregate_type', 'aggregate_id', 'created_at')
    LOOP
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE format('ALTER TABLE public.outbox ALTER COLUMN %I SET NOT NULL', nullable.name);
    END LOOP;

    SELECT pg_get_constraintdef(oid) INTO existing FROM pg_constraint
    WHERE conrelid = 'public.outbox'::regclass AND conname = 'outbox_event_legal';
    arguments := format('headers, %s, %s, %s)', 249 - length(prefix), max_setting,
        CASE lower(allow_null_setting) WHEN 'on' THEN 'true' ELSE 'false' END);
    IF existing IS NULL OR position(arguments IN existing) = 0 THEN
        PERFORM outbox_cdc.outbox_lock();
        -- Keep the exemptions that 65_polling.sql has added.
        EXECUTE format('ALTER TABLE public.outbox %s ADD CONSTRAINT outbox_event_legal CHECK (%s(%s'
            'outbox_cdc.outbox_event_is_legal(aggregate_type, aggregate_id, event_type, payload, %s)) %s',
            CASE WHEN existing IS NOT NULL THEN 'DROP CONSTRAINT outbox_event_legal,' END,
            CASE WHEN position('pg_trigger_depth' IN existing) > 0 THEN 'current_user = ''outbox_owner'' AND pg_trigger_depth() > 0 OR ' END,
            CASE WHEN position('''outbox_relay''' IN existing) > 0 THEN 'current_user = ''outbox_relay'' OR ' END, arguments,
            CASE WHEN EXISTS (SELECT FROM public.outbox) THEN 'NOT VALID' END);
    END IF;
END
$constraints$;

-- Ids are UUIDv7. With random ids, nearly every insert into a large outbox writes a whole page of the primary key to the WAL.
-- The expression is used on PostgreSQL 18 too, instead of uuidv7(), so that a dump can be restored on any version.
DO $id$
DECLARE
    time_ordered constant text := $$encode(set_bit(set_bit(overlay(uuid_send(gen_random_uuid())
        PLACING substr(int8send((extract(epoch FROM clock_timestamp()) * 1000)::bigint), 3) FROM 1 FOR 6), 52, 1), 53, 1), 'hex')::uuid$$;
    installed constant text := (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
        WHERE adrelid = 'public.outbox'::regclass AND attname = 'id');
BEGIN
    IF installed <> 'gen_random_uuid()' THEN
        RETURN;
    END IF;
    -- Random ids were the default until 0.12. In a later installation, they are the user's choice.
    IF installed IS NOT NULL AND to_regclass('outbox_cdc.outbox_schema_version') IS NOT NULL THEN
        IF EXISTS (SELECT FROM outbox_cdc.outbox_schema_version WHERE script = '20_outbox.sql' AND version !~ '^0[.]([0-9]|1[0-2])[.]') THEN
            RETURN;
        END IF;
    END IF;
    PERFORM outbox_cdc.outbox_lock();
    EXECUTE 'ALTER TABLE public.outbox ALTER COLUMN id SET DEFAULT ' || time_ordered;
    -- A migration to partitions may be in progress. Its swap step requires the same column defaults in both tables.
    IF to_regclass('public.outbox_next') IS NOT NULL THEN
        EXECUTE 'ALTER TABLE public.outbox_next ALTER COLUMN id SET DEFAULT ' || time_ordered;
    END IF;
END
$id$;

-- Writers may read, because ORMs insert with RETURNING. Only a new installation grants that, so that an upgrade shows no payload
-- to a role that could not read it before.
DO $returning$
BEGIN
    IF NOT has_table_privilege('outbox_writer', 'public.outbox', 'INSERT') THEN
        GRANT SELECT ON public.outbox TO outbox_writer;
    END IF;
END
$returning$;

-- CONNECT is granted at the first installation only, so that applying the scripts again does not undo a REVOKE.
DO $access$
DECLARE
    user_role text;
BEGIN
    FOREACH user_role IN ARRAY ARRAY['outbox_writer', 'outbox_cdc', 'outbox_monitor'] LOOP
        IF NOT has_schema_privilege(user_role, 'public', 'USAGE') THEN
            EXECUTE format('GRANT USAGE ON SCHEMA public TO %I', user_role);
        END IF;
        CONTINUE WHEN has_database_privilege(user_role, current_database(), 'CONNECT');
        IF to_regclass('outbox_cdc.outbox_slot') IS NULL THEN
            EXECUTE format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), user_role);
        ELSE
            RAISE WARNING 'role % cannot connect. If that is unintended, run: GRANT CONNECT ON DATABASE % TO %',
                user_role, quote_ident(current_database()), user_role;
        END IF;
    END LOOP;
END
$access$;

-- Slots that must not miss an event. A partition is dropped only when each of them has confirmed past it.
CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_slot (
    slot_name        name        PRIMARY KEY,
    publication_name name        NOT NULL,
    registered_lsn   pg_lsn      NOT NULL,
    registered_at    timestamptz NOT NULL DEFAULT now()
);
ALTER TABLE outbox_cdc.outbox_slot ADD COLUMN IF NOT EXISTS owes_events boolean NOT NULL DEFAULT false,
    ADD COLUMN IF NOT EXISTS counted_since text,
    ADD COLUMN IF NOT EXISTS transactions bigint,
    ADD COLUMN IF NOT EXISTS unread_lsn pg_lsn,
    ADD COLUMN IF NOT EXISTS publication_oid oid,
    ADD COLUMN IF NOT EXISTS system_identifier bigint,
    ADD COLUMN IF NOT EXISTS outbox_oid oid,
    ADD COLUMN IF NOT EXISTS membership_oid oid,
    ADD COLUMN IF NOT EXISTS delivered_lsn pg_lsn,
    ADD COLUMN IF NOT EXISTS delivered_at timestamptz,
    ADD COLUMN IF NOT EXISTS receipt jsonb,
    ADD COLUMN IF NOT EXISTS connector_settings jsonb,
    ADD COLUMN IF NOT EXISTS listed_at timestamptz;

DO $compared$
BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_slot'::regclass AND attname = 'compared_xid') THEN
        RETURN;
    END IF;
    ALTER TABLE outbox_cdc.outbox_slot ADD COLUMN compared_xid bigint NOT NULL DEFAULT pg_current_xact_id()::text::bigint;
    -- Before 0.12.0, maintenance recorded the publication's OIDs instead. A change since its last run must not be forgotten.
    UPDATE outbox_cdc.outbox_slot r SET compared_xid = 0 FROM pg_publication p
    WHERE p.pubname = r.publication_name AND (p.oid <> r.publication_oid OR r.outbox_oid = to_regclass('public.outbox')
        AND NOT EXISTS (SELECT FROM pg_publication_rel WHERE oid = r.membership_oid) AND r.membership_oid IS NOT NULL);
END
$compared$;

-- Whether the publication may have omitted rows of this transaction or a later one. It has if it omits the outbox now. Otherwise
-- any change counts, because the catalogs show only when they last changed, and not what they said before.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_publication_changed(publication name, since_xid bigint) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $changed$
    WITH RECURSIVE relation AS (
        SELECT to_regclass('public.outbox')::oid AS relid
        UNION SELECT inhrelid FROM pg_inherits JOIN relation ON inhparent = relid)
    SELECT CASE
        WHEN p.pubinsert IS NOT TRUE OR t.relkind = 'p' AND NOT p.pubviaroot THEN true
        WHEN EXISTS (
            SELECT FROM (
                SELECT p.xmin AS xact
                UNION ALL SELECT m.xmin FROM pg_publication_rel m JOIN relation ON relid = prrelid WHERE prpubid = p.oid
                UNION ALL SELECT xmin FROM pg_depend
                    WHERE (refclassid, refobjid, classid) = ('pg_publication'::regclass, p.oid, to_regclass('pg_publication_namespace'))
                -- The table was renamed, replaced, or moved between schemas.
                UNION ALL SELECT xmin FROM pg_type WHERE oid = t.reltype) AS change,
                pg_snapshot_xmax(pg_current_snapshot()) AS next
            WHERE age(xact) >= 0 AND next::text::bigint + age(next::xid) - age(xact) >= since_xid) THEN true
        WHEN EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = t.oid) THEN false
        -- This view covers all-table and schema publications. It is checked last, because it may lock tables.
        ELSE NOT EXISTS (SELECT FROM pg_publication_tables v
            WHERE (v.pubname, v.schemaname, v.tablename) = (p.pubname, 'public', 'outbox')) END
    FROM (SELECT) AS once
    LEFT JOIN pg_publication p ON p.pubname = publication
    LEFT JOIN pg_class t ON t.oid = to_regclass('public.outbox')
$changed$;

-- Audit log of outboxctl slot. Each row is written before its operation runs.
CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_slot_log (
    logged_at   timestamptz NOT NULL DEFAULT clock_timestamp(),
    logged_by   name        NOT NULL DEFAULT session_user,
    action      text        NOT NULL,
    slot_name   name        NOT NULL,
    from_lsn    pg_lsn,
    to_lsn      pg_lsn,
    lost        text        NOT NULL
);

DO $ownership$
DECLARE
    found record;
BEGIN
    FOR found IN
        SELECT c.oid::regclass AS name, c.relowner::regrole::text AS owner
        FROM pg_class c
        WHERE c.oid IN ('outbox_cdc.outbox_slot'::regclass, 'outbox_cdc.outbox_slot_log'::regclass)
          AND c.relowner <> 'outbox_owner'::regrole
    LOOP
        IF found.owner <> quote_ident(current_user) THEN
            RAISE EXCEPTION 'table % belongs to %, not to outbox_owner', found.name, found.owner
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = format('ALTER TABLE %s OWNER TO outbox_owner. Then apply this script again.', found.name);
        END IF;
    END LOOP;
END
$ownership$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_slot', 'outbox_cdc.outbox_slot_log'],
    ARRAY['outbox_cdc.outbox_lock()', 'outbox_cdc.outbox_publication_changed(name, bigint)']);
REVOKE ALL ON FUNCTION outbox_cdc.outbox_publication_changed(name, bigint) FROM PUBLIC;

-- The log has no primary key. Without a replica identity, a publication of all tables would make maintenance fail to prune it.
DO $identity$
BEGIN
    IF EXISTS (SELECT FROM pg_class WHERE oid = 'outbox_cdc.outbox_slot_log'::regclass AND relreplident = 'd') THEN
        ALTER TABLE outbox_cdc.outbox_slot_log REPLICA IDENTITY FULL;
    END IF;
END
$identity$;

-- first_registered_at tells which rows predate the pipeline; registered_at cannot, because a slot recovery resets it. A slot that
-- was recovered before this column existed gets -infinity, so that no row counts as older than the pipeline.
ALTER TABLE outbox_cdc.outbox_slot ADD COLUMN IF NOT EXISTS first_registered_at timestamptz;
ALTER TABLE outbox_cdc.outbox_slot ALTER first_registered_at SET DEFAULT now();
UPDATE outbox_cdc.outbox_slot r SET first_registered_at = CASE WHEN EXISTS (
        SELECT FROM outbox_cdc.outbox_slot_log l
        WHERE l.slot_name = r.slot_name AND action IN ('recreate', 'replay') AND logged_at < registered_at)
    THEN '-infinity' ELSE registered_at END
WHERE first_registered_at IS NULL;

-- Report the privileges of roles that are no writers. They are not revoked, because an application may depend on them.
DO $grantees$
DECLARE
    grantees text;
BEGIN
    SELECT string_agg(DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ', ') INTO grantees
    FROM pg_class c, LATERAL (SELECT relacl UNION ALL SELECT attacl FROM pg_attribute WHERE attrelid = c.oid) AS a (acl), aclexplode(acl)
    WHERE c.oid = 'public.outbox'::regclass AND grantee <> relowner
      AND pg_get_userbyid(grantee) NOT IN ('outbox_owner', 'outbox_writer', 'outbox_cdc', 'outbox_monitor', 'outbox_relay')
      AND NOT EXISTS (SELECT FROM pg_auth_members WHERE (member, roleid) = (grantee, 'outbox_writer'::regrole));
    IF grantees IS NOT NULL THEN
        RAISE WARNING 'other roles can access events. If that is unintended, run: REVOKE ALL ON public.outbox FROM %', grantees;
    END IF;
END
$grantees$;

-- 40_slot.sql reads the registry and may be run as outbox_cdc.
GRANT SELECT ON outbox_cdc.outbox_slot TO outbox_cdc, outbox_monitor;
GRANT UPDATE (unread_lsn, delivered_lsn, delivered_at, receipt) ON outbox_cdc.outbox_slot TO outbox_cdc;
GRANT UPDATE (compared_xid) ON outbox_cdc.outbox_slot TO outbox_monitor;
GRANT SELECT ON outbox_cdc.outbox_slot_log TO outbox_monitor;
GRANT INSERT, SELECT (logged_at, action, slot_name, to_lsn) ON outbox_cdc.outbox_slot_log TO outbox_cdc;

COMMENT ON TABLE public.outbox IS
    'Events to be published to Kafka: one row each, inserted in the same transaction as the business change.';
COMMENT ON TABLE outbox_cdc.outbox_slot IS
    'Replication slots that read the outbox. No partition is dropped before each of them has confirmed past it.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.owes_events IS
    'true: the slot skipped or lost events, and a replay is pending. Retention is suspended until then.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.first_registered_at IS
    'When the first slot of this pipeline was registered. A recovery treats every later row that Kafka lacks as a gap.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.transactions IS
    'Transactions decoded since counted_since, as of the last maintenance run. A decrease means a recreated slot.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.unread_lsn IS
    'Position of the inactive slot at the last maintenance run. Movement without decoding means a manual advance.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.compared_xid IS
    'The publication omitted no row of an earlier transaction. After a later change, retention waits for a comparison with Kafka.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.delivered_lsn IS
    'How far the connector had delivered when it last started or stopped. Void unless delivered_at is after registered_at.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.listed_at IS
    'Equals registered_at until the connector has published the events that a recovery listed. Retention waits until then.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.connector_settings IS
    'What the connector captures, without secrets. The monitor needs it to drop the slot while Kafka Connect is down.';
COMMENT ON COLUMN outbox_cdc.outbox_slot.receipt IS
    'The connector and Kafka cluster that delivered_lsn applies to, and the offsets that Kafka acknowledged. '
    'The connector checks that Kafka still has them.';
COMMENT ON TABLE outbox_cdc.outbox_slot_log IS 'Audit log of outboxctl slot operations.';

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('20_outbox.sql', '0.13.0', jsonb_build_object(
            'topic_prefix', current_setting('outbox.topic_prefix', true)));
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
