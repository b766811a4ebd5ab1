-- Partitions a plain outbox, step 1: creates the partitioned table public.outbox_next with the same columns, checks and
-- publications. PostgreSQL 14 to 18. Does not block writers. Safe to reapply before the swap, which adds partitions.
-- See docs/how-to/maintain.md#partition-an-existing-outbox.
--
-- Settings: outbox.partition_by, day (default) or hour. When reapplying, omit it or use the same value.
-- Run as:   a superuser, or the owner of the database as a member of outbox_owner.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $prepare$
DECLARE
    wanted text := lower(nullif(current_setting('outbox.partition_by', true), ''));
    owner constant regrole := (SELECT relowner FROM pg_class WHERE oid = 'public.outbox'::regclass);
    prepared text;
    has_column_lists constant boolean := current_setting('server_version_num')::int >= 150000;
    statement text;
    problems text;
BEGIN
    IF wanted NOT IN ('day', 'hour') THEN
        RAISE EXCEPTION 'setting outbox.partition_by is "%"', wanted
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use day or hour.';
    END IF;
    IF (SELECT relkind FROM pg_class WHERE oid = 'public.outbox'::regclass) = 'p' THEN
        RAISE EXCEPTION 'public.outbox is partitioned already'
            USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'There is nothing to move.';
    END IF;
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'public.outbox'::regclass AND attname = 'published_at'
            AND NOT atthasdef AND NOT attisdropped) THEN
        RAISE EXCEPTION 'the polling relay publishes public.outbox'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  DETAIL = 'The relay needs an unpartitioned outbox, and would miss its pending events.',
                  HINT = 'To switch to the connector, see docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc.';
    END IF;
    IF owner <> 'outbox_owner'::regrole THEN
        RAISE EXCEPTION 'table public.outbox belongs to %, but only its owner can maintain partitions', owner
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = format('Its own migrations can then no longer alter it. To proceed, run: '
                      'GRANT outbox_writer TO %s; ALTER TABLE public.outbox OWNER TO outbox_owner;', owner);
    END IF;
    SELECT string_agg(format('trigger %s', tgname), '; ') INTO problems
    FROM pg_trigger WHERE tgrelid = 'public.outbox'::regclass AND NOT tgisinternal
        AND tgname NOT IN ('outbox_wake_relays', 'outbox_number_at_commit')
        AND tgfoid IS DISTINCT FROM to_regproc('outbox_cdc.outbox_on_deletion');
    IF problems IS NOT NULL AND to_regclass('public.outbox_next') IS NULL THEN
        RAISE WARNING 'not copied to public.outbox_next: %', problems
            USING HINT = 'Create them on public.outbox_next before the swap.';
    END IF;

    IF to_regclass('public.outbox_next') IS NULL THEN
        CREATE TABLE public.outbox_next (LIKE public.outbox INCLUDING ALL EXCLUDING INDEXES)
            PARTITION BY RANGE (created_at);
        -- A partitioned table's primary key must include the partition key.
        ALTER TABLE public.outbox_next ADD CONSTRAINT outbox_next_pkey PRIMARY KEY (id, created_at);
        CALL outbox_cdc.outbox_adopt(ARRAY['public.outbox_next'], '{}');
        UPDATE outbox_cdc.outbox_upkeep SET partition_by = coalesce(wanted, 'day');
    END IF;
    SELECT partition_by INTO prepared FROM outbox_cdc.outbox_upkeep;
    IF wanted <> prepared THEN
        RAISE EXCEPTION 'setting outbox.partition_by is "%" and public.outbox_next is partitioned by %', wanted, prepared
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = format('Omit the setting to keep partitioning by %s. To change it, undo this step as described in '
                      'docs/how-to/maintain.md#partition-an-existing-outbox, then apply this script again.', prepared);
    END IF;
    WHILE EXISTS (SELECT FROM outbox_cdc.outbox_make_partitions('public.outbox_next')) LOOP
    END LOOP;

    -- Publish the new table before the swap, so that it is published from its first row.
    FOR statement IN EXECUTE format($list$
        SELECT format('ALTER PUBLICATION %%I ADD TABLE public.outbox_next%%s%%s', p.pubname, %s, %s)
        FROM pg_publication_rel r JOIN pg_publication p ON p.oid = r.prpubid
        WHERE r.prrelid = 'public.outbox'::regclass
          AND NOT EXISTS (SELECT FROM pg_publication_rel n
            WHERE n.prpubid = p.oid AND n.prrelid = 'public.outbox_next'::regclass)
        $list$,
        CASE WHEN has_column_lists THEN $columns$(SELECT ' (' || string_agg(quote_ident(attname), ', ' ORDER BY attnum)
            || ')' FROM pg_attribute WHERE attrelid = r.prrelid AND attnum = ANY (r.prattrs))$columns$ ELSE 'NULL' END,
        CASE WHEN has_column_lists THEN $filter$' WHERE (' || pg_get_expr(r.prqual, r.prrelid) || ')'$filter$ ELSE 'NULL' END)
    LOOP
        EXECUTE statement;
    END LOOP;
END
$prepare$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
