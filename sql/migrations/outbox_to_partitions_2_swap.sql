-- Partitions a plain outbox, step 2: public.outbox_next becomes public.outbox. The old table remains as
-- public.outbox_unpartitioned, closed to writers, until maintenance drops it like any sealed partition.
-- PostgreSQL 14 to 18. Safe to reapply. See docs/how-to/maintain.md#partition-an-existing-outbox.
--
-- The swap briefly takes an exclusive lock. Each attempt waits at most lock_timeout_ms of outbox_upkeep, which limits
-- how long writers block. A blocked statement continues on the new outbox.
--
-- Settings: none.
-- Run as:   the role of step 1, in a transaction that has not touched the outbox before.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $swap$
DECLARE
    attempts constant int := 100;
    problem text := 'none';
    problems text;
    unchanged name[];
    statement text;
BEGIN
    IF to_regclass('public.outbox_next') IS NULL
            AND EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = to_regclass('public.outbox')) THEN
        RETURN;
    END IF;
    IF to_regclass('public.outbox_next') IS NULL OR NOT EXISTS (
            SELECT FROM outbox_cdc.outbox_partition p
            JOIN pg_inherits i ON i.inhrelid = to_regclass(format('public.%I', p.partition_name))
                AND i.inhparent = to_regclass('public.outbox_next')
            WHERE now() + interval '1 day' BETWEEN p.range_from AND p.range_to)
            OR EXISTS (SELECT FROM pg_publication_rel r WHERE r.prrelid = 'public.outbox'::regclass
                AND NOT EXISTS (SELECT FROM pg_publication_rel n
                    WHERE n.prpubid = r.prpubid AND n.prrelid = to_regclass('public.outbox_next'))) THEN
        RAISE EXCEPTION 'public.outbox_next is not ready'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  DETAIL = 'It must exist, have partitions for a day ahead, and be in every publication of the outbox.',
                  HINT = 'Apply outbox_to_partitions_1_prepare.sql.';
    END IF;
    -- Find columns that changed since step 1, and dependent objects that would keep referring to the old, closed table.
    SELECT string_agg(difference, '; ' ORDER BY difference) INTO problems FROM (
        SELECT format('column %s is not the same in public.outbox_next', attname) AS difference
        FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
        WHERE attrelid IN ('public.outbox'::regclass, 'public.outbox_next'::regclass) AND attnum > 0 AND NOT attisdropped
        GROUP BY attname, atttypid, atttypmod, attnotnull, pg_get_expr(adbin, adrelid) HAVING count(*) = 1
        UNION
        SELECT pg_describe_object(classid, objid, 0) || ' uses public.outbox' FROM pg_depend
        WHERE refclassid = 'pg_class'::regclass AND refobjid = 'public.outbox'::regclass
          AND classid IN ('pg_rewrite'::regclass, 'pg_proc'::regclass, 'pg_policy'::regclass)
        UNION
        SELECT format('foreign key %s of %s would stay with the old table', conname, conrelid::regclass) FROM pg_constraint
        WHERE contype = 'f' AND 'public.outbox'::regclass IN (conrelid, confrelid)) AS differences;
    IF problems IS NOT NULL THEN
        RAISE EXCEPTION 'public.outbox_next cannot replace public.outbox yet'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  DETAIL = problems,
                  HINT = 'See step 2 of docs/how-to/maintain.md#partition-an-existing-outbox.';
    END IF;
    FOR attempt IN 1..attempts LOOP
        BEGIN
            PERFORM outbox_cdc.outbox_upkeep_begins();
            LOCK TABLE public.outbox IN ACCESS EXCLUSIVE MODE;
            unchanged := ARRAY(SELECT slot_name FROM outbox_cdc.outbox_slot
                WHERE NOT outbox_cdc.outbox_publication_changed(publication_name, compared_xid));
            ALTER TABLE public.outbox RENAME TO outbox_unpartitioned;
            ALTER TABLE public.outbox_next RENAME TO outbox;
            problem := NULL;
            EXIT;
        EXCEPTION WHEN lock_not_available THEN
            problem := SQLERRM;
        END;
        -- The failed attempt released its locks, so writers proceed during this pause.
        PERFORM pg_sleep(least(0.05 * attempt, 1));
    END LOOP;
    IF problem IS NOT NULL THEN
        RAISE EXCEPTION 'could not lock public.outbox in % attempts: %', attempts, problem
            USING ERRCODE = 'lock_not_available',
                  HINT = 'Nothing has changed. Find the open transactions: SELECT pid, state, xact_start '
                      'FROM pg_stat_activity WHERE xact_start IS NOT NULL ORDER BY xact_start. Then apply this again.';
    END IF;

    -- Both tables were published, so the renaming needs no comparison. Its subtransaction has an id of its own.
    UPDATE outbox_cdc.outbox_slot SET compared_xid = top::text::bigint + age(top::xid) - age(t.xmin) + 1
    FROM pg_type t, pg_current_xact_id() AS top WHERE t.typrelid = 'public.outbox'::regclass AND slot_name = ANY (unchanged);

    IF EXISTS (SELECT FROM pg_constraint WHERE conrelid = 'public.outbox_unpartitioned'::regclass
            AND conname = 'outbox_pkey') THEN
        ALTER TABLE public.outbox_unpartitioned RENAME CONSTRAINT outbox_pkey TO outbox_unpartitioned_pkey;
        ALTER TABLE public.outbox RENAME CONSTRAINT outbox_next_pkey TO outbox_pkey;
    END IF;
    ALTER TABLE public.outbox_unpartitioned ADD CONSTRAINT outbox_sealed
        CHECK (outbox_cdc.outbox_refuse('outbox_sealed', created_at::text)) NOT VALID;
    -- Move table and column privileges from the old table to the new one.
    FOR statement IN
        SELECT format('GRANT %s %s ON public.outbox TO %s %s; REVOKE ALL ON public.outbox_unpartitioned FROM %3$s CASCADE',
            privilege_type, '(' || quote_ident(attname) || ')',
            CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
            CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
        FROM pg_class c
        CROSS JOIN LATERAL (SELECT NULL AS attname, relacl AS acl
            UNION ALL SELECT attname, attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped) AS a
        CROSS JOIN LATERAL aclexplode(acl)
        WHERE c.oid = 'public.outbox_unpartitioned'::regclass AND grantee <> relowner
    LOOP
        EXECUTE statement;
    END LOOP;
    INSERT INTO outbox_cdc.outbox_partition (partition_name, range_from, range_to, sealed_at, sealed_lsn)
    VALUES ('outbox_unpartitioned', '-infinity', clock_timestamp(), clock_timestamp(), pg_current_wal_insert_lsn());
END
$swap$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
