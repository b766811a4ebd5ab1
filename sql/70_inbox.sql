-- 70  The inbox, which deduplicates a consumer's messages. PostgreSQL 14 to 18. May be applied again at any time.
--
-- Install it in the database that the consumer writes to, because a claim and its effect share a transaction.
-- That need not be the outbox's database: this script depends on no other.
--
--   inbox          one row for each message that a consumer has claimed
--   inbox_message  unprocessed messages: failed ones, later ones with the same key, and all in store-then-process mode
--   inbox_offset   the Kafka offsets that each consumer has claimed; a consumer rereads what a failover removed from it
--
-- A claim is keyed by consumer *and* message id: two consumers that share an inbox each handle it once.
--
-- Existing tables, such as those of application/inbox.sql, are upgraded, and keep their owner. New ones get two roles, unless the
-- installer cannot create those or another database uses them. The tables then belong to the installer.
--
--   inbox_owner     NOLOGIN  owns the tables
--   inbox_consumer  NOLOGIN  claims and processes messages, and deletes claims; GRANT inbox_consumer TO the login roles of
--                            the consumers
--
-- Settings (SET before this script, or see README.md):
--   outbox.shared_roles  off (default); on allows the roles of an inbox in another database

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'public') THEN
        CREATE SCHEMA public;
    END IF;
    PERFORM set_config('outbox_script.has_roles', 'off', false);
END $$;

-- Decides whether the inbox has our roles. They belong to the whole server, so if two databases shared them, their members could use both.
DO $roles$
DECLARE
    owner constant name := (SELECT pg_get_userbyid(relowner) FROM pg_class WHERE oid = to_regclass('public.inbox_message'));
    others constant text := (SELECT string_agg(DISTINCT datname, ', ') FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
        WHERE refobjid = to_regrole('inbox_owner') AND deptype = 'o' AND datname <> current_database()
          AND lower(current_setting('outbox.shared_roles', true)) IS DISTINCT FROM 'on');
    wanted text;
BEGIN
    IF owner !~ 'inbox[_]owner$' THEN
        RETURN;
    ELSIF others IS NOT NULL AND owner IS NOT NULL THEN
        RAISE WARNING 'the roles of this inbox also serve database %, so their members can use both. '
            'Separate them with migrations/own_roles.sql: see docs/how-to/install.md#shared-roles.', others;
    ELSIF others IS NOT NULL THEN
        RAISE object_in_use USING MESSAGE = format('role inbox_consumer serves database %s', others);
    END IF;
    FOREACH wanted IN ARRAY ARRAY['inbox_owner', 'inbox_consumer'] LOOP
        IF EXISTS (SELECT FROM pg_roles WHERE rolname = wanted AND rolsuper) THEN
            RAISE EXCEPTION 'role % is a superuser', wanted
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = 'Each role of the pipeline must have only the privileges that it needs.',
                      HINT = format('ALTER ROLE %I NOSUPERUSER, then apply this script again.', wanted);
        ELSIF to_regrole(wanted) IS NULL THEN
            EXECUTE format('CREATE ROLE %I', wanted);
        END IF;
    END LOOP;
    IF NOT pg_has_role('inbox_owner', 'USAGE') THEN
        EXECUTE format('GRANT inbox_owner TO %I', current_user);
    END IF;
    PERFORM set_config('outbox_script.has_roles', 'on', false);
EXCEPTION WHEN insufficient_privilege OR object_in_use THEN
    IF owner IS NOT NULL THEN
        RAISE EXCEPTION 'role % lacks privileges to upgrade the inbox', current_user
            USING ERRCODE = 'insufficient_privilege', DETAIL = SQLERRM,
                  HINT = format('Ask an administrator to run: GRANT %I TO %I;', owner, current_user);
    END IF;
    RAISE WARNING 'the inbox belongs to % (%). For a consumer with another role, run: '
        'GRANT SELECT, INSERT, UPDATE, DELETE ON public.inbox, public.inbox_message, public.inbox_offset TO that role', current_user, SQLERRM;
END
$roles$;

-- Stop if an unrelated table has the inbox's name, and leave it unchanged. One error lists all differences.
DO $shape$
DECLARE
    key_columns text;
    problems text;
BEGIN
    IF to_regclass('public.inbox') IS NULL THEN
        RETURN;
    END IF;
    SELECT string_agg(a.attname, ', ' ORDER BY k.place) INTO key_columns
    FROM pg_index i
    CROSS JOIN LATERAL unnest(i.indkey::smallint[]) WITH ORDINALITY AS k (attnum, place)
    JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.attnum
    WHERE i.indrelid = 'public.inbox'::regclass AND i.indisprimary;
    SELECT string_agg(problem, '; ' ORDER BY place) INTO problems FROM (
        SELECT 0 AS place, format('its primary key is (%s), not (consumer, message_id)', coalesce(key_columns, 'none'))
            AS problem
        WHERE key_columns IS DISTINCT FROM 'consumer, message_id'
        UNION ALL
        SELECT w.place, format('column %s %s is missing', w.name, w.type)
        FROM (VALUES (1, 'consumer', 'text'), (2, 'message_id', 'text'), (3, 'claimed_at', 'timestamp with time zone'))
            AS w (place, name, type)
        WHERE NOT EXISTS (SELECT FROM pg_attribute a
            WHERE a.attrelid = 'public.inbox'::regclass AND a.attname = w.name AND NOT a.attisdropped
              AND format_type(a.atttypid, a.atttypmod) = w.type)) AS found;
    IF problems IS NOT NULL THEN
        RAISE EXCEPTION 'table public.inbox exists and is not the inbox of this pipeline'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  DETAIL = problems,
                  HINT = 'ALTER TABLE public.inbox RENAME TO inbox_old, apply this script again, then migrate the rows: see '
                      'docs/how-to/use-the-inbox.md#migrate-an-existing-inbox.';
    END IF;
END
$shape$;

-- Message ids are text, because other producers do not always use UUIDs. The "C" collation compares bytes, which is
-- fast and gives the same order on every server. Ids from a sequence recur in other services, so topics lists where the id was
-- claimed: each topic, and TOPIC/LANE for each of its keys. NULL stands for every topic, and a topic without lanes for every key.
CREATE TABLE IF NOT EXISTS public.inbox (
    consumer   text COLLATE "C" NOT NULL,
    message_id text COLLATE "C" NOT NULL,
    claimed_at timestamptz      NOT NULL DEFAULT now(),
    topics     text[],
    PRIMARY KEY (consumer, message_id),
    CONSTRAINT inbox_consumer_not_blank CHECK (consumer ~ '\S'),
    CONSTRAINT inbox_message_id_not_blank CHECK (message_id ~ '\S')
);

-- lane is a hash of topic and key. The messages of a lane are processed in seq order.
CREATE TABLE IF NOT EXISTS public.inbox_message (
    seq              bigint           GENERATED ALWAYS AS IDENTITY,
    consumer         text COLLATE "C" NOT NULL,
    message_id       text COLLATE "C" NOT NULL,
    lane             uuid             NOT NULL,
    topic            text             NOT NULL,
    record_partition int              NOT NULL,
    record_offset    bigint           NOT NULL,
    record_time      timestamptz      NOT NULL,
    record_key       bytea,
    record_value     bytea,
    header_names     text[]           NOT NULL,
    header_values    bytea[]          NOT NULL,
    stored_at        timestamptz      NOT NULL DEFAULT now(),
    state            text             NOT NULL DEFAULT 'waiting',
    attempts         int              NOT NULL DEFAULT 0,
    next_attempt_at  timestamptz      NOT NULL DEFAULT now(),
    last_error       text,
    PRIMARY KEY (seq),
    CONSTRAINT inbox_message_id_once UNIQUE (consumer, message_id, lane),
    CONSTRAINT inbox_message_state CHECK (state IN ('waiting', 'parked'))
);

-- The records from first_offset up to, but excluding, next_offset are claimed. A partition has one row, and one more after each
-- offset reset. Consumers compare it with a copy in the metadata of their Kafka offsets, so a deleted row makes them reread.
-- Every claim updates a row. The low fillfactor leaves room for HOT updates, and segment (next_offset / 4096) changes the key
-- regularly, which keeps updates fast while a long transaction prevents the removal of old row versions.
-- If Kafka forgets the group, it resumes at next_offset, but skips no record with a timestamp after newest_time (milliseconds).
CREATE TABLE IF NOT EXISTS public.inbox_offset (
    consumer         text COLLATE "C" NOT NULL,
    topic            text COLLATE "C" NOT NULL,
    record_partition int              NOT NULL,
    range_id         uuid             NOT NULL,
    segment          bigint           NOT NULL,
    first_offset     bigint           NOT NULL,
    next_offset      bigint           NOT NULL,
    updated_at       timestamptz      NOT NULL DEFAULT now(),
    group_id         text,
    newest_time      bigint,
    PRIMARY KEY (consumer, topic, record_partition, range_id, segment)
) WITH (fillfactor = 25);

-- Upgrade earlier tables, in the order in which a claim locks them.
DO $columns$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'public.inbox'::regclass AND attname = 'topics') THEN
        ALTER TABLE public.inbox ADD topics text[];
    END IF;
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'public.inbox_offset'::regclass AND attname = 'group_id') THEN
        ALTER TABLE public.inbox_offset ADD group_id text, ADD newest_time bigint;
    END IF;
    IF EXISTS (SELECT FROM pg_constraint
            WHERE conrelid = 'public.inbox_message'::regclass AND conname = 'inbox_message_id_once'
              AND pg_get_constraintdef(oid) !~ 'lane') THEN
        ALTER TABLE public.inbox_message DROP CONSTRAINT inbox_message_id_once,
            ADD CONSTRAINT inbox_message_id_once UNIQUE (consumer, message_id, lane);
    END IF;
END
$columns$;

-- Check the catalog first. CREATE INDEX IF NOT EXISTS waits for all open writes even if the index exists, and blocks
-- every consumer meanwhile.
DO $indexes$
BEGIN
    -- For retention, which deletes the oldest claims in batches. Partitioning by time is not an option, because the
    -- primary key would have to include the time.
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = 'public' AND tablename = 'inbox'
            AND indexname = 'inbox_claimed_at') THEN
        CREATE INDEX inbox_claimed_at ON public.inbox (consumer, claimed_at);
    END IF;
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = 'public' AND tablename = 'inbox_message'
            AND indexname = 'inbox_message_lane') THEN
        CREATE INDEX inbox_message_lane ON public.inbox_message (consumer, lane, seq);
    END IF;
    -- Drop the unused indexes of earlier versions. This takes the strongest lock, so it precedes the creation of their
    -- replacements.
    IF to_regclass('public.inbox_message_due') IS NOT NULL OR to_regclass('public.inbox_message_failed') IS NOT NULL THEN
        DROP INDEX IF EXISTS public.inbox_message_due, public.inbox_message_failed;
    END IF;
    -- Separate indexes for new messages and for retries keep both lookups fast, however many keys are waiting or
    -- parked.
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = 'public' AND tablename = 'inbox_message'
            AND indexname = 'inbox_message_new') THEN
        CREATE INDEX inbox_message_new ON public.inbox_message (consumer, lane, seq) WHERE attempts = 0;
    END IF;
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = 'public' AND tablename = 'inbox_message'
            AND indexname = 'inbox_message_retry') THEN
        CREATE INDEX inbox_message_retry ON public.inbox_message (consumer, next_attempt_at)
            WHERE state = 'waiting' AND attempts > 0;
    END IF;
    -- Lets the monitor count parked messages without scanning the waiting ones.
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = 'public' AND tablename = 'inbox_message'
            AND indexname = 'inbox_message_parked') THEN
        CREATE INDEX inbox_message_parked ON public.inbox_message (consumer) WHERE state = 'parked';
    END IF;
END
$indexes$;

DO $ownership$
DECLARE
    is_new boolean;
    counter constant regclass := pg_get_serial_sequence('public.inbox_message', 'seq');
    found record;
    revocation text;
BEGIN
    IF current_setting('outbox_script.has_roles') = 'off' THEN
        RETURN;
    END IF;
    IF NOT (has_schema_privilege('inbox_owner', 'public', 'USAGE')
            AND has_schema_privilege('inbox_owner', 'public', 'CREATE')) THEN
        GRANT USAGE, CREATE ON SCHEMA public TO inbox_owner;
    END IF;
    FOR found IN
        SELECT relname AS name, relowner::regrole::text AS owner FROM pg_class
        WHERE oid IN ('public.inbox'::regclass, 'public.inbox_message'::regclass, 'public.inbox_offset'::regclass)
          AND relowner <> 'inbox_owner'::regrole
    LOOP
        IF found.owner <> quote_ident(current_user) THEN
            RAISE EXCEPTION 'table public.% belongs to %, not to inbox_owner', found.name, found.owner
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = format('ALTER TABLE public.%I OWNER TO inbox_owner. If %s consumes messages: '
                          'GRANT inbox_consumer TO %s. Then apply this script again.',
                          found.name, found.owner, found.owner);
        END IF;
        EXECUTE format('ALTER TABLE public.%I OWNER TO inbox_owner', found.name);
    END LOOP;
    -- The end of this script sets the table's comment, so an empty table without one was just created.
    is_new := obj_description('public.inbox'::regclass, 'pg_class') IS NULL AND NOT EXISTS (SELECT FROM public.inbox);
    -- Grant CONNECT only at the first installation, so that reapplying this script does not undo a REVOKE.
    IF is_new AND NOT has_database_privilege('inbox_consumer', current_database(), 'CONNECT') THEN
        EXECUTE format('GRANT CONNECT ON DATABASE %I TO inbox_consumer', current_database());
    END IF;
    -- Revoke other roles' grants on new tables, where they come from ALTER DEFAULT PRIVILEGES. On existing tables, only
    -- warn, because a consumer may depend on them.
    SELECT format('REVOKE ALL ON public.inbox, public.inbox_message, %s FROM ', counter)
            || string_agg(DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ', ') INTO revocation
    FROM pg_class, aclexplode(relacl)
    WHERE oid IN ('public.inbox'::regclass, 'public.inbox_message'::regclass, counter)
      AND privilege_type <> 'SELECT'  -- a read-only role may be the one that takes backups
      AND pg_get_userbyid(grantee) NOT IN ('inbox_owner', 'inbox_consumer');
    IF revocation IS NOT NULL AND is_new THEN
        EXECUTE revocation;
    ELSIF revocation IS NOT NULL THEN
        RAISE WARNING 'other roles can access the inbox. If that is unintended, run: %', revocation;
    END IF;
    -- An upgrade creates this table beside existing ones, so its default privileges are revoked separately.
    FOR revocation IN
        SELECT DISTINCT 'REVOKE ALL ON public.inbox_offset FROM ' || CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
        FROM pg_class, aclexplode(relacl)
        WHERE oid = 'public.inbox_offset'::regclass AND obj_description(oid, 'pg_class') IS NULL
          AND privilege_type <> 'SELECT' AND pg_get_userbyid(grantee) NOT IN ('inbox_owner', 'inbox_consumer')
    LOOP
        EXECUTE revocation;
    END LOOP;
    IF NOT has_schema_privilege('inbox_consumer', 'public', 'USAGE') THEN
        GRANT USAGE ON SCHEMA public TO inbox_consumer;
    END IF;
    GRANT SELECT, INSERT, UPDATE (topics, claimed_at), DELETE ON public.inbox TO inbox_consumer;
    GRANT SELECT, INSERT, UPDATE, DELETE ON public.inbox_message TO inbox_consumer;
    GRANT SELECT, INSERT, UPDATE ON public.inbox_offset TO inbox_consumer;
END
$ownership$;

-- Lets the monitor find parked and overdue messages. It goes to pg_monitor, because the outbox's monitor role may not exist on a
-- consumer's server.
GRANT SELECT (seq, consumer, message_id, stored_at, state) ON public.inbox_message TO pg_monitor;

COMMENT ON TABLE public.inbox_offset IS
    'Ranges of Kafka offsets claimed by each consumer, for detecting lost commits. Deleting a row makes its consumer reread.';
COMMENT ON TABLE public.inbox_message IS
    'Unprocessed messages: failed ones, later ones with the same key, and all in store-then-process mode.';

-- outboxctl schema reads the version from this comment. It comes last, so that an interrupted script does not count as applied.
COMMENT ON TABLE public.inbox IS
    'Message ids claimed by each consumer, for deduplication. A claim commits together with its effect. Schema version 0.13.0.';

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
