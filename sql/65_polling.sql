-- 65  The outbox for the polling relay, which needs no replication slot. PostgreSQL 14 to 18. May be applied again at any
-- time. Does nothing unless the setting outbox.polling is on or its objects are already installed.
--
--   outbox.seq           commit order: a trigger numbers each row while its transaction commits. Existing rows
--                        are numbered in transaction order
--   outbox.published_at  when the relay published the event; NULL if pending, infinity while it is held
--   outbox.attempts      number of failed publish attempts
--   outbox_shard         shards and their leases; batch is the last batch marked as published, and kafka_cluster
--                        and kafka_topics identify the cluster that the events go to
--   outbox_relay_topic   the topics that events went to; retention keeps the rows of a lost one
--   outbox_kept_row      events with an unresolved dead letter, whose rows retention keeps
--   outbox_cdc.outbox_relay  running instances, which divide the shards among themselves
--   outbox_relay, role   LOGIN: reads the outbox, marks its rows and, while it is the publisher, deletes them; cannot insert
--
-- This script also grants INSERT to writers. Events wait in the table until a relay runs.
-- Apply 55_holds.sql before it, because the relay holds the events that follow a dead letter.
--
-- The default of published_at selects the publisher: without a default, the relay publishes. If a slot is registered
-- when the column is added, the default is now(), and the connector keeps publishing until you follow
-- docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc.
--
-- Adding the columns rewrites the table and blocks writers, so keep it small. A partitioned outbox is not supported.
--
-- Settings (SET before this script, or see README.md):
--   outbox.polling         off (default) or on; off leaves installed objects unchanged
--   outbox.polling_shards  4 (default): how many relays can share the work, 1 to 64; first installation only
--   outbox.polling_notify  on (default) or off: whether an INSERT wakes an idle relay. Set it to off if writers
--                          use two-phase commit (XA): PostgreSQL refuses PREPARE TRANSACTION after a NOTIFY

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

DO $polling$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    polling text := lower(coalesce(nullif(current_setting('outbox.polling', true), ''), installed ->> 'polling', 'off'));
    shards_setting text := nullif(current_setting('outbox.polling_shards', true), '');
    wake text := lower(coalesce(nullif(current_setting('outbox.polling_notify', true), ''), installed ->> 'polling_notify'));
    outbox constant regclass := to_regclass('public.outbox');
    shards int;
    problem text;
    missing text;
    unnumbered boolean;
BEGIN
    IF polling NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.polling is "%"', polling
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF wake NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.polling_notify is "%"', wake
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF shards_setting !~ '^([1-9]|[1-5][0-9]|6[0-4])$' THEN
        RAISE EXCEPTION 'setting outbox.polling_shards is "%"', shards_setting
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use a number from 1 to 64.';
    END IF;
    IF polling = 'off' THEN
        RETURN;
    END IF;
    IF outbox IS NULL THEN
        RAISE EXCEPTION 'table public.outbox does not exist in database %', current_database()
            USING ERRCODE = 'undefined_table', HINT = 'Apply 20_outbox.sql first.';
    END IF;
    IF EXISTS (SELECT FROM pg_class WHERE oid = outbox AND relkind = 'p') THEN
        RAISE EXCEPTION 'table public.outbox is partitioned'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'The relay needs an unpartitioned outbox, and deletes published rows itself. '
                      'Use the connector for a partitioned outbox.';
    END IF;

    IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'outbox_relay') THEN
        CREATE ROLE outbox_relay LOGIN;
    END IF;
    -- Grant CONNECT only at the first installation, so that reapplying this script does not undo a REVOKE.
    IF to_regclass('outbox_cdc.outbox_shard') IS NULL
            AND NOT has_database_privilege('outbox_relay', current_database(), 'CONNECT') THEN
        EXECUTE format('GRANT CONNECT ON DATABASE %I TO outbox_relay', current_database());
    END IF;

    SELECT string_agg('ADD COLUMN ' || definition, ', ' ORDER BY place), bool_or(name = 'seq') INTO missing, unnumbered
    FROM (VALUES
        (1, 'seq', 'seq bigint'),
        (2, 'published_at', 'published_at timestamptz'
            || CASE WHEN EXISTS (SELECT FROM outbox_cdc.outbox_slot) THEN ' DEFAULT now()' ELSE '' END),
        (3, 'attempts', 'attempts int NOT NULL DEFAULT 0')) AS wanted (place, name, definition)
    WHERE NOT EXISTS (SELECT FROM pg_attribute a WHERE a.attrelid = outbox AND a.attname = wanted.name
        AND NOT a.attisdropped);
    IF missing IS NOT NULL THEN
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE 'ALTER TABLE public.outbox ' || missing;
    END IF;
    IF unnumbered THEN
        -- Number the existing rows in transaction order. Adding an identity column would use their physical order, in
        -- which a later row can fill a gap before an earlier one. ALTER TYPE writes the numbers, because an UPDATE
        -- would evaluate check constraints that older rows may violate.
        CREATE TEMPORARY TABLE outbox_written ON COMMIT DROP AS
            SELECT id, row_number() OVER (ORDER BY
                CASE WHEN current_setting('track_commit_timestamp')::boolean THEN pg_xact_commit_timestamp(xmin) END NULLS FIRST,
                age(xmin) DESC, created_at, cmin::text::bigint, ctid) AS nth
            FROM public.outbox;
        ALTER TABLE outbox_written ADD PRIMARY KEY (id);
        CREATE FUNCTION pg_temp.outbox_nth(uuid) RETURNS bigint
            LANGUAGE sql STABLE AS 'SELECT nth FROM pg_temp.outbox_written WHERE id = $1';
        ALTER TABLE public.outbox ALTER COLUMN seq TYPE bigint USING pg_temp.outbox_nth(id);
        DROP FUNCTION pg_temp.outbox_nth(uuid);
        ALTER TABLE public.outbox ALTER COLUMN seq SET NOT NULL;
        EXECUTE format('ALTER TABLE public.outbox ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (START WITH %s)',
            (SELECT count(*) + 1 FROM outbox_written));
    END IF;
    SELECT string_agg(format('column %s is %s', name, actual), '; ') INTO problem FROM (
        SELECT w.name, w.type, format_type(a.atttypid, a.atttypmod)
            || CASE WHEN w.name = 'seq' AND a.attidentity <> 'a' THEN ', not GENERATED ALWAYS AS IDENTITY' ELSE '' END
            AS actual
        FROM (VALUES ('seq', 'bigint'), ('published_at', 'timestamp with time zone'), ('attempts', 'integer'))
            AS w (name, type)
        JOIN pg_attribute a ON a.attrelid = outbox AND a.attname = w.name AND NOT a.attisdropped) AS columns
    WHERE actual <> type;
    IF problem IS NOT NULL THEN
        RAISE EXCEPTION 'table public.outbox has columns that conflict with the relay''s'
            USING ERRCODE = 'object_not_in_prerequisite_state', DETAIL = problem,
                  HINT = 'Rename them, then apply this script again.';
    END IF;

    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_shard (
        shard        int         PRIMARY KEY,
        owner        text,
        epoch        bigint      NOT NULL DEFAULT 0,
        leased_until timestamptz,
        batch        bigint      NOT NULL DEFAULT 0
    );
    -- Identifies the last batch with dead letters, so that a relay recognizes it even after a redrive has replaced some
    -- of its rows.
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_shard'::regclass AND attname = 'letter_batch') THEN
        ALTER TABLE outbox_cdc.outbox_shard ADD COLUMN letter_batch text;
    END IF;
    -- letters_since is when a relay began to record its dead letters. Retention keeps earlier rows above
    -- large_row_bytes, because a dead letter may have omitted their payload.
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_shard'::regclass AND attname = 'letters_since') THEN
        ALTER TABLE outbox_cdc.outbox_shard ADD COLUMN letters_since timestamptz, ADD COLUMN large_row_bytes bigint;
    END IF;
    -- The first relay records its Kafka cluster in the row of shard 0, and relays with another cluster publish nothing.
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_shard'::regclass AND attname = 'kafka_cluster') THEN
        ALTER TABLE outbox_cdc.outbox_shard ADD COLUMN kafka_cluster text;
    END IF;
    -- Clusters can have the same id, so it also records a topic's. installation is part of its transactional ids, so that the
    -- relays of different outboxes do not fence each other.
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_shard'::regclass AND attname = 'installation') THEN
        ALTER TABLE outbox_cdc.outbox_shard ADD COLUMN IF NOT EXISTS kafka_topics jsonb, ADD COLUMN installation text;
    END IF;
    -- The same objects as in 25_upkeep.sql, so that the relay does not depend on that script.
    IF to_regclass('outbox_cdc.outbox_kept_row') IS NULL THEN
        CREATE TABLE outbox_cdc.outbox_kept_row (
            event_id text        PRIMARY KEY,
            kept_at  timestamptz NOT NULL DEFAULT clock_timestamp()
        );
        CREATE OR REPLACE FUNCTION outbox_cdc.outbox_keep_rows(event_ids text[]) RETURNS void
        LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $rows$
            INSERT INTO outbox_cdc.outbox_kept_row (event_id)
            SELECT DISTINCT id FROM unnest(event_ids) AS id WHERE octet_length(id) BETWEEN 1 AND 2000 ORDER BY id
            ON CONFLICT (event_id) DO UPDATE SET kept_at = excluded.kept_at
        $rows$;
        CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_kept_row'], ARRAY['outbox_cdc.outbox_keep_rows(text[])']);
        REVOKE ALL ON FUNCTION outbox_cdc.outbox_keep_rows(text[]) FROM PUBLIC;
    END IF;
    GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_keep_rows(text[]) TO outbox_relay, outbox_monitor;
    IF to_regproc('outbox_cdc.outbox_keep_only_copy') IS NOT NULL THEN
        GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_keep_only_copy(text) TO outbox_relay;
    END IF;
    GRANT SELECT ON outbox_cdc.outbox_kept_row TO outbox_relay, outbox_monitor;
    IF to_regclass('outbox_cdc.outbox_hold_decision') IS NOT NULL THEN
        GRANT SELECT, INSERT, UPDATE, DELETE ON outbox_cdc.outbox_held TO outbox_relay;
        GRANT SELECT, DELETE ON outbox_cdc.outbox_hold_decision TO outbox_relay;
    END IF;
    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_relay (
        instance    text        PRIMARY KEY,
        alive_until timestamptz NOT NULL
    );
    -- A recreated topic has another id. lost_at is when a relay noticed that Kafka no longer has the recorded one.
    CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_relay_topic (
        topic          text NOT NULL,
        aggregate_type text NOT NULL,
        topic_id       text NOT NULL,
        kafka_cluster  text NOT NULL,
        lost_at        timestamptz,
        PRIMARY KEY (topic, aggregate_type, topic_id)
    );
    -- By partition, the offset after the last acknowledged record. A topic that Kafka truncates before it is lost too.
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'outbox_cdc.outbox_relay_topic'::regclass AND attname = 'end_offsets') THEN
        ALTER TABLE outbox_cdc.outbox_relay_topic ADD COLUMN end_offsets jsonb NOT NULL DEFAULT '{}';
    END IF;
    SELECT count(*) INTO shards FROM outbox_cdc.outbox_shard;
    IF shards = 0 THEN
        shards := coalesce(shards_setting, '4')::int;
        INSERT INTO outbox_cdc.outbox_shard (shard) SELECT generate_series(0, shards - 1);
    ELSIF shards <> shards_setting::int THEN
        RAISE EXCEPTION 'setting outbox.polling_shards is "%" and the outbox has % shards', shards_setting, shards
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'Omit the setting. To change it, stop all relays gracefully, run '
                      'DELETE FROM outbox_cdc.outbox_shard; DROP INDEX public.outbox_unpublished; then apply this again.';
    END IF;
END
$polling$;

-- The relay's index, its triggers and its privileges.
DO $access$
DECLARE
    installed constant jsonb := current_setting('outbox_script.installed');
    wake text := lower(coalesce(nullif(current_setting('outbox.polling_notify', true), ''), installed ->> 'polling_notify'));
    shards int;
    numbering "char";
    trigger_shards text;
    existing text;
BEGIN
    IF lower(coalesce(nullif(current_setting('outbox.polling', true), ''), installed ->> 'polling', 'off')) = 'off' THEN
        RETURN;
    END IF;

    -- Returns an event's shard. A NULL aggregate_id, which the constraints normally reject, also gets one, so that its
    -- row becomes a dead letter. The argument types match exactly, so that no function of the same name in public is
    -- preferred.
    CREATE OR REPLACE FUNCTION outbox_cdc.outbox_shard_of(aggregate_id text, shards int) RETURNS int
    LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $shard$
        SELECT ((hashtextextended(coalesce(aggregate_id, ''), 0::bigint) & 9223372036854775807) % shards::bigint)::int
    $shard$;
    -- Every writer needs this privilege, because an INSERT evaluates the index expression.
    GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_shard_of(text, int) TO PUBLIC;

    -- Notifies the relay only if a written shard is idle, because PostgreSQL serializes the commits of transactions
    -- that use NOTIFY. The relay holds an exclusive advisory lock for each idle shard. A writer that gets the lock in
    -- shared mode keeps it until its transaction ends, which keeps the relay polling. Every event is therefore either
    -- notified or polled. The channel has the table's name.
    CREATE OR REPLACE FUNCTION outbox_cdc.outbox_wake_relays() RETURNS trigger
    LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $wake$
    BEGIN
        IF EXISTS (
            SELECT FROM (
                SELECT DISTINCT outbox_cdc.outbox_shard_of(aggregate_id, TG_ARGV[0]::int) AS shard
                FROM written WHERE published_at IS NULL) AS shards
            WHERE NOT pg_try_advisory_xact_lock_shared(hashtext('public.outbox'), shard))
        THEN
            PERFORM pg_notify('outbox', '');
        END IF;
        RETURN NULL;
    END
    $wake$;

    -- Renumbers a row during COMMIT or PREPARE TRANSACTION, while its writer holds all its row locks. Of two writers that
    -- conflict, the later one therefore gets the higher numbers. It finds the row by ctid, because any other scan takes
    -- predicate locks under SERIALIZABLE. That fails only if the writer has updated or deleted the row.
    CREATE OR REPLACE FUNCTION outbox_cdc.outbox_number_at_commit() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $number$
    BEGIN
        UPDATE ONLY public.outbox SET seq = DEFAULT WHERE ctid = NEW.ctid;
        IF NOT FOUND THEN
            UPDATE ONLY public.outbox SET seq = DEFAULT WHERE id = NEW.id;
        END IF;
        RETURN NULL;
    END
    $number$;
    REVOKE ALL ON FUNCTION outbox_cdc.outbox_number_at_commit() FROM PUBLIC;
    numbering := (SELECT tgenabled FROM pg_trigger WHERE tgrelid = 'public.outbox'::regclass AND tgname = 'outbox_number_at_commit');
    IF coalesce(numbering, 'O') = 'O' THEN
        PERFORM outbox_cdc.outbox_lock();
        IF numbering IS NOT NULL THEN
            DROP TRIGGER outbox_number_at_commit ON public.outbox;
        END IF;
        -- Writers with session_replication_role = replica are numbered too. A restore or a subscription has that role as well,
        -- but its rows keep their numbers, which this server's sequence has not reached yet.
        EXECUTE format($trigger$
            CREATE CONSTRAINT TRIGGER outbox_number_at_commit AFTER INSERT ON public.outbox DEFERRABLE INITIALLY DEFERRED
            FOR EACH ROW WHEN (NEW.published_at IS NULL AND CASE
                WHEN current_setting('session_replication_role') = 'replica' AND has_sequence_privilege(%1$L::regclass, 'SELECT')
                THEN NEW.seq <= pg_sequence_last_value(%1$L) ELSE true END)
            EXECUTE FUNCTION outbox_cdc.outbox_number_at_commit()$trigger$, pg_get_serial_sequence('public.outbox', 'seq'));
        ALTER TABLE public.outbox ENABLE ALWAYS TRIGGER outbox_number_at_commit;
    END IF;

    SELECT count(*) INTO shards FROM outbox_cdc.outbox_shard;
    IF to_regclass('public.outbox_unpublished') IS NULL THEN
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE format('CREATE INDEX outbox_unpublished ON public.outbox (outbox_cdc.outbox_shard_of(aggregate_id, %s), seq) '
            'WHERE published_at IS NULL', shards);
        -- Vacuum early: each row is inserted, updated and deleted.
        ALTER TABLE public.outbox SET (autovacuum_vacuum_scale_factor = 0.02, autovacuum_analyze_scale_factor = 0.02);
    END IF;

    -- Exempt the relay and the numbering from the check constraint, which PostgreSQL evaluates at every UPDATE. The relay
    -- must be able to mark invalid rows that predate the constraint, and valid rows need no second check. This is safe
    -- because neither inserts.
    SELECT pg_get_constraintdef(oid) INTO existing FROM pg_constraint
    WHERE conrelid = 'public.outbox'::regclass AND conname = 'outbox_event_legal';
    IF position('pg_trigger_depth' IN existing) = 0 THEN
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE format('ALTER TABLE public.outbox DROP CONSTRAINT outbox_event_legal, ADD CONSTRAINT outbox_event_legal '
            'CHECK (current_user = ''outbox_owner'' AND pg_trigger_depth() > 0 OR (%s%s)) %s',
            CASE WHEN position('''outbox_relay''' IN existing) = 0 THEN 'current_user = ''outbox_relay'' OR ' END,
            regexp_replace(existing, '^CHECK (.*?)( NOT VALID)?$', '\1'),
            CASE WHEN EXISTS (SELECT FROM public.outbox) THEN 'NOT VALID' END);
    END IF;

    -- pg_trigger terminates each trigger argument with a zero byte.
    SELECT split_part(encode(tgargs, 'escape'), '\000', 1) INTO trigger_shards FROM pg_trigger
    WHERE tgrelid = 'public.outbox'::regclass AND tgname = 'outbox_wake_relays';
    IF wake = 'off' THEN
        IF trigger_shards IS NOT NULL THEN
            PERFORM outbox_cdc.outbox_lock();
            DROP TRIGGER outbox_wake_relays ON public.outbox;
        END IF;
    ELSIF trigger_shards IS DISTINCT FROM shards::text THEN
        PERFORM outbox_cdc.outbox_lock();
        EXECUTE format('CREATE OR REPLACE TRIGGER outbox_wake_relays AFTER INSERT ON public.outbox '
            'REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION outbox_cdc.outbox_wake_relays(%s)', shards);
    END IF;

    CALL outbox_cdc.outbox_adopt(
        ARRAY['outbox_cdc.outbox_shard', 'outbox_cdc.outbox_relay', 'outbox_cdc.outbox_relay_topic'],
        ARRAY['outbox_cdc.outbox_shard_of(text, int)', 'outbox_cdc.outbox_wake_relays()', 'outbox_cdc.outbox_number_at_commit()']);
    IF NOT has_schema_privilege('outbox_relay', 'public', 'USAGE') THEN
        GRANT USAGE ON SCHEMA public TO outbox_relay;
    END IF;
    GRANT INSERT ON public.outbox TO outbox_writer;
    GRANT SELECT, UPDATE (published_at, attempts) ON public.outbox TO outbox_relay;
    -- While the connector publishes, only maintenance may delete rows, because only it knows which are delivered.
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'public.outbox'::regclass AND attname = 'published_at' AND atthasdef) THEN
        REVOKE DELETE ON public.outbox FROM outbox_relay;
    ELSE
        GRANT DELETE ON public.outbox TO outbox_relay;
    END IF;
    GRANT SELECT ON outbox_cdc.outbox_slot TO outbox_relay;
    GRANT SELECT, UPDATE ON outbox_cdc.outbox_shard TO outbox_relay;
    GRANT SELECT, INSERT, UPDATE, DELETE ON outbox_cdc.outbox_relay, outbox_cdc.outbox_relay_topic TO outbox_relay;
    GRANT SELECT ON outbox_cdc.outbox_shard, outbox_cdc.outbox_relay, outbox_cdc.outbox_relay_topic TO outbox_monitor;
    GRANT SELECT (id, aggregate_type, aggregate_id, created_at, xmin, xmax, cmin, seq, published_at, attempts)
        ON public.outbox TO outbox_monitor;
    COMMENT ON TABLE outbox_cdc.outbox_shard IS 'Leases of the polling relay, and the last batch of each shard marked as published.';
    COMMENT ON TABLE outbox_cdc.outbox_relay IS 'Running instances of the polling relay.';
    COMMENT ON TABLE outbox_cdc.outbox_relay_topic IS 'The topics that the polling relay has published to, and which of them were deleted or truncated.';
    COMMENT ON COLUMN public.outbox.published_at IS
        'When the relay published the event; NULL if pending, infinity if held. If the column has a default, the relay ignores new events.';
END
$access$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE'))
            AND lower(current_setting('outbox.polling', true)) IS DISTINCT FROM 'off' THEN
        CALL outbox_cdc.outbox_record_script('65_polling.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
