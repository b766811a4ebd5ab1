-- 26  Maintenance of a partitioned outbox. PostgreSQL 14 to 18. May be applied again at any time.
--
-- A row of outbox_partition tracks each partition through these stages:
--
--   created  in advance, with CREATE TABLE LIKE and ATTACH, which do not block writers. There is no DEFAULT partition:
--            each ATTACH would scan it under an exclusive lock, and it prevents a concurrent detach
--   closed   when it has expired: a constraint rejects new rows from every transaction
--   sealed   detached, with the current WAL insert position recorded; all its events precede that position
--   dropped  when every slot in outbox_slot exists, is not lost, and has confirmed past the position. If dead letters
--            or held events need some of its rows, it is reduced to those, and dropped once they are released
--
-- Closing comes first because a REPEATABLE READ transaction can still write to a partition during a concurrent detach,
-- and that row would not be published.
--
-- Each function performs one step in a short transaction, with the owner's privileges. Only members of outbox_owner can
-- call them. If possible, detach with CONCURRENTLY between outbox_close_partition and outbox_detach_partition, as
-- outboxctl does. Otherwise use the procedure in 27_maintain.sql.
--
-- Functions that remove events set row_security = off, so that a policy causes an error instead of hiding rows.
--
-- Settings: none; see outbox_upkeep.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_partition (
    partition_name name        PRIMARY KEY,
    range_from     timestamptz NOT NULL,
    range_to       timestamptz NOT NULL,
    made_at        timestamptz NOT NULL DEFAULT now(),
    sealed_at      timestamptz,
    sealed_lsn     pg_lsn,
    archived_at    timestamptz,
    dropped_at     timestamptz,
    dropped_after  text,
    kept_because   text,
    kept_since     timestamptz
);

COMMENT ON TABLE outbox_cdc.outbox_partition IS
    'Lifecycle of each outbox partition. The latest audit_rows rows of dropped partitions are kept.';
COMMENT ON COLUMN outbox_cdc.outbox_partition.sealed_lsn IS
    'WAL position after the last event. The partition is dropped only when all slots have confirmed it.';
COMMENT ON COLUMN outbox_cdc.outbox_partition.archived_at IS
    'Set it when a sealed partition is in your archive and may be dropped; required only with keep_sealed.';
COMMENT ON COLUMN outbox_cdc.outbox_partition.dropped_after IS 'Confirmed slot positions at the drop, or a note of a manual drop.';
COMMENT ON COLUMN outbox_cdc.outbox_partition.kept_because IS
    'Why the last maintenance run did not seal or drop this expired partition.';

-- Creates up to 24 missing partitions. Locks: SHARE UPDATE EXCLUSIVE on the outbox, which does not block writers.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_make_partitions(root_name text DEFAULT 'public.outbox')
RETURNS TABLE (made name, range_from timestamptz, range_to timestamptz)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET datestyle = 'ISO' AS $make$
DECLARE
    root constant regclass := root_name::regclass;
    settings outbox_cdc.outbox_upkeep;
    step interval;
    starts timestamp;
    added oid;
BEGIN
    PERFORM outbox_cdc.outbox_upkeep_begins();
    SELECT * INTO STRICT settings FROM outbox_cdc.outbox_upkeep;
    IF settings.partition_by IS NULL OR NOT EXISTS (SELECT FROM pg_class WHERE oid = root AND relkind = 'p') THEN
        RETURN;
    END IF;
    step := ('1 ' || settings.partition_by)::interval;
    -- Start one period back, because created_at may be a transaction's start time. After a change of partition_by, the first
    -- new partition begins where the last old one ends. An unexpired partition that is no longer attached is recreated: it
    -- was dropped manually, or sealed while the server's clock was ahead.
    FOR starts, range_from, range_to IN
        SELECT s, begins, ends FROM (
            SELECT s, (s + step) AT TIME ZONE 'UTC' AS ends, greatest(s AT TIME ZONE 'UTC', (
                SELECT max(p.range_to) FROM outbox_cdc.outbox_partition p
                WHERE p.range_from < (s + step) AT TIME ZONE 'UTC' AND p.range_to > s AT TIME ZONE 'UTC'
                  AND p.range_from <> '-infinity'
                  AND (p.range_to <= now() - settings.retention OR EXISTS (SELECT FROM pg_inherits i WHERE i.inhparent = root
                      AND i.inhrelid = to_regclass(format('public.%I', p.partition_name)))))) AS begins
            FROM generate_series(date_trunc(settings.partition_by, now() AT TIME ZONE 'UTC') - step,
                (now() + settings.make_ahead) AT TIME ZONE 'UTC', step) AS s) AS wanted
        WHERE begins < ends
        ORDER BY s LIMIT 24
    LOOP
        made := 'outbox_' || to_char(starts, CASE settings.partition_by WHEN 'day' THEN 'YYYYMMDD' ELSE 'YYYYMMDD_HH24' END);
        -- Add a suffix if another table has the name, since inserts for this period would fail without a partition.
        made := (SELECT free FROM (
                SELECT made || CASE n WHEN 0 THEN '' ELSE '_part' || n END AS free, n FROM generate_series(0, 99) AS n) AS names
            WHERE to_regclass(format('public.%I', free)) IS NULL
              AND NOT EXISTS (SELECT FROM outbox_cdc.outbox_partition p WHERE p.partition_name = free)
            ORDER BY n LIMIT 1);
        -- Identity values come from the parent table's sequence.
        EXECUTE format('CREATE TABLE public.%I (LIKE %s INCLUDING ALL EXCLUDING IDENTITY)', made, root);
        EXECUTE format('ALTER TABLE %s ATTACH PARTITION public.%I FOR VALUES FROM (%L) TO (%L)', root, made,
            range_from, range_to);
        added := format('public.%I', made)::regclass;
        PERFORM outbox_cdc.outbox_watch_table(added);
        UPDATE outbox_cdc.outbox_deletion SET watched = watched || jsonb_build_object(added, outbox_cdc.outbox_watched_now() -> added::text);
        INSERT INTO outbox_cdc.outbox_partition (partition_name, range_from, range_to)
        VALUES (made, outbox_make_partitions.range_from, outbox_make_partitions.range_to);
        RETURN NEXT;
    END LOOP;
END
$make$;

-- Closes the oldest expired partition, and returns its name in "closed". That is NULL if none has expired, if it is in use,
-- or if a slot is missing or lost, because that slot's undelivered events must be replayed from the outbox.
-- "statement" detaches the partition without blocking writers, and must run outside a transaction. If it is NULL, calling
-- outbox_detach_partition is enough.
-- "closed" is also NULL until the audit has compared every row.
-- Locks: ACCESS EXCLUSIVE on this partition only, which does not block inserts of current events.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_close_partition(OUT closed name, OUT statement text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = off AS $close$
DECLARE
    oldest record;
    problem text;
    audited record;
    is_closed boolean;
    unaudited boolean;
BEGIN
    PERFORM outbox_cdc.outbox_upkeep_begins();
    PERFORM outbox_cdc.outbox_look_at_slots();
    IF NOT EXISTS (SELECT FROM pg_class WHERE oid = 'public.outbox'::regclass AND relkind = 'p') THEN
        RETURN;
    END IF;
    LOOP
        SELECT p.partition_name, to_regclass(format('public.%I', p.partition_name)) AS oid, i.inhdetachpending AS pending,
            p.kept_because, p.range_to INTO oldest
        FROM outbox_cdc.outbox_partition p
        LEFT JOIN pg_inherits i ON i.inhparent = 'public.outbox'::regclass
            AND i.inhrelid = to_regclass(format('public.%I', p.partition_name))
        WHERE p.sealed_lsn IS NULL AND p.dropped_at IS NULL
          AND p.range_to <= now() - (SELECT retention FROM outbox_cdc.outbox_upkeep)
        ORDER BY p.range_to LIMIT 1;
        IF NOT FOUND THEN
            RETURN;
        END IF;
        EXIT WHEN oldest.oid IS NOT NULL;
        UPDATE outbox_cdc.outbox_partition p SET dropped_at = now(), dropped_after = 'it was gone: dropped by hand'
        WHERE p.partition_name = oldest.partition_name;
    END LOOP;
    SELECT * INTO audited FROM outbox_cdc.outbox_audited() WHERE NOT oldest.pending;
    problem := coalesce(outbox_cdc.outbox_slots_behind(NULL), CASE WHEN audited.taken_at < oldest.range_to THEN audited.reason END);
    IF problem IS NOT NULL THEN
        PERFORM outbox_cdc.outbox_note_kept(oldest.partition_name, 'not sealed: ' || problem);
        RETURN;
    END IF;
    is_closed := EXISTS (SELECT FROM pg_constraint WHERE conrelid = oldest.oid AND conname = 'outbox_sealed');
    FOR attempt IN 1..10 LOOP
        BEGIN
            -- Backdated and replayed rows are newer than their partition. Scan for them before taking the lock that blocks readers.
            IF audited.before_xid IS NOT NULL THEN
                IF NOT is_closed THEN
                    EXECUTE format('LOCK TABLE %s IN SHARE MODE', oldest.oid::regclass);
                END IF;
                EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE age(xmin) BETWEEN $1 AND $2)', oldest.oid::regclass) INTO unaudited
                USING age(pg_snapshot_xmax(pg_current_snapshot())::xid), age(audited.before_xid::text::xid8::xid);
            END IF;
            IF NOT is_closed THEN
                EXECUTE format('ALTER TABLE %s ADD CONSTRAINT outbox_sealed '
                    'CHECK (outbox_cdc.outbox_refuse(''outbox_sealed'', created_at::text)) NOT VALID', oldest.oid::regclass);
            END IF;
            problem := NULL;
            EXIT;
        EXCEPTION WHEN lock_not_available THEN
            problem := SQLERRM;
            PERFORM pg_sleep(0.1 * attempt);
        END;
    END LOOP;
    IF problem IS NOT NULL THEN
        PERFORM outbox_cdc.outbox_note_kept(oldest.partition_name, 'not closed, it is in use: ' || problem);
        RETURN;
    END IF;
    -- Above READ COMMITTED, the scan's snapshot predates its lock and can miss rows, so the next run scans again.
    IF unaudited OR NOT unaudited AND NOT is_closed AND current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM outbox_cdc.outbox_note_kept(oldest.partition_name,
            'not sealed: ' || CASE WHEN unaudited THEN audited.reason ELSE 'it was closed in this run' END);
        RETURN;
    END IF;
    closed := oldest.partition_name;
    statement := CASE
        WHEN oldest.pending
            THEN format('ALTER TABLE public.outbox DETACH PARTITION public.%I FINALIZE', closed)
        WHEN NOT oldest.pending AND NOT EXISTS (
                SELECT FROM pg_partitioned_table WHERE partrelid = 'public.outbox'::regclass AND partdefid <> 0)
            THEN format('ALTER TABLE public.outbox DETACH PARTITION public.%I CONCURRENTLY', closed)
    END;
END
$close$;

-- Lets the monitor read the same columns of a detached partition as of the outbox, so that it can audit released events.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_show_partition(sealed name) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $show$
DECLARE
    source constant regclass := format('public.%I', sealed)::regclass;
    readable text;
BEGIN
    SELECT string_agg(quote_ident(attname), ', ') INTO readable FROM pg_attribute o JOIN pg_attribute p USING (attname)
    WHERE o.attrelid = 'public.outbox'::regclass AND p.attrelid = source AND attname IN ('id', 'aggregate_type', 'aggregate_id', 'created_at')
      AND has_column_privilege(to_regrole('outbox_monitor')::oid, o.attrelid, o.attnum, 'SELECT');
    IF readable IS NOT NULL AND EXISTS (SELECT FROM outbox_cdc.outbox_audits()) THEN
        EXECUTE format('GRANT SELECT (%s) ON %s TO outbox_monitor', readable, source);
    END IF;
END
$show$;

-- Detaches a closed partition if it is still attached, and seals it.
-- Locks: detaching takes ACCESS EXCLUSIVE on the outbox, which blocks writers until this transaction ends. If the lock is
-- not granted within lock_timeout_ms, the function fails with lock_not_available.
-- Finalizing a concurrent detach takes SHARE UPDATE EXCLUSIVE, which does not block writers. It waits for all earlier
-- queries in the database, so its timeout is one minute.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_detach_partition(closed name) RETURNS pg_lsn
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = off AS $detach$
DECLARE
    pending boolean;
    position pg_lsn;
BEGIN
    PERFORM outbox_cdc.outbox_upkeep_begins();
    IF NOT EXISTS (SELECT FROM pg_constraint
            WHERE conrelid = to_regclass(format('public.%I', closed)) AND conname = 'outbox_sealed') THEN
        RAISE EXCEPTION 'partition public.% is not closed', closed
            USING ERRCODE = 'object_not_in_prerequisite_state', HINT = 'Call outbox_close_partition first.';
    END IF;
    SELECT inhdetachpending INTO pending FROM pg_inherits
    WHERE inhparent = 'public.outbox'::regclass AND inhrelid = to_regclass(format('public.%I', closed));
    IF FOUND THEN
        IF pending THEN
            PERFORM set_config('lock_timeout', '1min', true);
        END IF;
        EXECUTE format('ALTER TABLE public.outbox DETACH PARTITION public.%I %s', closed,
            CASE WHEN pending THEN 'FINALIZE' END);
    END IF;
    PERFORM outbox_cdc.outbox_show_partition(closed);
    position := pg_current_wal_insert_lsn();
    UPDATE outbox_cdc.outbox_partition SET sealed_at = now(), sealed_lsn = position, kept_because = NULL, kept_since = NULL
    WHERE partition_name = closed AND sealed_lsn IS NULL;
    RETURN position;
END
$detach$;

-- Reduces a sealed and confirmed partition to the rows that must stay, and returns whether there are any. Copying them
-- frees the space at once. The copy has two more columns, by which a replay knows the original commit order.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_reduce_partition(sealed name) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $reduce$
DECLARE
    source constant regclass := format('public.%I', sealed)::regclass;
    kept constant text := format('EXISTS (SELECT FROM (%s) AS kept WHERE event.id = CASE
        WHEN kept.event_id ~ ''^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'' THEN kept.event_id::uuid END)',
        outbox_cdc.outbox_kept_query() || ' UNION ALL ' || (SELECT released FROM outbox_cdc.outbox_audited()));
    needed boolean;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM %s AS event WHERE %s)', source, outbox_cdc.outbox_altered_rows()) INTO needed;
    IF needed THEN
        RETURN true;
    END IF;
    PERFORM outbox_cdc.outbox_note_large_rows(source, NULL);
    EXECUTE format('SELECT count(*) > 0 FROM %s AS event WHERE %s', source, kept) INTO needed;
    -- A publication of all tables, or of a schema, would publish the copy.
    IF NOT needed OR EXISTS (SELECT FROM pg_publication WHERE puballtables) OR EXISTS (SELECT FROM pg_depend
            WHERE (refclassid, refobjid, classid) = ('pg_namespace'::regclass, 'public'::regnamespace, to_regclass('pg_publication_namespace'))) THEN
        RETURN needed;
    END IF;
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = source AND attname = 'original_xmin') THEN
        EXECUTE format('DELETE FROM %s AS event WHERE NOT %s', source, kept);
        RETURN true;
    END IF;
    EXECUTE format('LOCK TABLE %s', source);
    -- A row that is older than its table comes from a dump, and has lost its commit time.
    EXECUTE format('CREATE TABLE public.outbox_reduced_copy AS
        SELECT *, xmin AS original_xmin, CASE WHEN NOT current_setting(''track_commit_timestamp'')::boolean THEN NULL
            WHEN created_at < (SELECT pg_xact_commit_timestamp(xmin) FROM pg_attribute WHERE attrelid = %s AND attnum = -1) THEN NULL
            ELSE pg_xact_commit_timestamp(xmin) END AS original_commit
        FROM %s AS event WHERE %s ORDER BY created_at, cmin::text::bigint, ctid', source::oid, source, kept);
    -- The copy has no primary key, and a later publication of all tables must not prevent deletes from it.
    ALTER TABLE public.outbox_reduced_copy REPLICA IDENTITY FULL;
    EXECUTE format('DROP TABLE %s', source);
    EXECUTE format('ALTER TABLE public.outbox_reduced_copy RENAME TO %I', sealed);
    PERFORM outbox_cdc.outbox_show_partition(sealed);
    PERFORM outbox_cdc.outbox_note_large_rows(format('public.%I', sealed)::regclass, NULL);
    RETURN true;
END
$reduce$;

-- Drops the sealed partitions that all slots have confirmed.
-- Locks: ACCESS EXCLUSIVE on those partitions only, which are already detached from the outbox.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_drop_partitions()
RETURNS TABLE (sealed name, dropped boolean, reason text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET row_security = off AS $drop$
DECLARE
    due record;
BEGIN
    PERFORM outbox_cdc.outbox_upkeep_begins();
    PERFORM outbox_cdc.outbox_look_at_slots();
    PERFORM outbox_cdc.outbox_look_at_columns();
    -- A position beyond the current WAL was restored from another server. Replace it with one that the slots can reach.
    UPDATE outbox_cdc.outbox_partition SET sealed_lsn = pg_current_wal_insert_lsn()
    WHERE dropped_at IS NULL AND sealed_lsn > pg_current_wal_insert_lsn();
    FOR due IN
        SELECT p.*, u.keep_sealed, p.range_to > now() - u.retention AS is_young,
            to_regclass(format('public.%I', p.partition_name)) AS oid
        FROM outbox_cdc.outbox_partition p CROSS JOIN outbox_cdc.outbox_upkeep u
        WHERE p.sealed_lsn IS NOT NULL AND p.dropped_at IS NULL
        ORDER BY p.range_to
    LOOP
        sealed := due.partition_name;
        dropped := false;
        reason := CASE
            WHEN due.oid IS NULL THEN NULL
            WHEN EXISTS (SELECT FROM pg_inherits WHERE inhrelid = due.oid) THEN 'it is attached again'
            WHEN due.is_young THEN 'the retention is not over'
            WHEN due.keep_sealed AND due.archived_at IS NULL THEN 'it waits for archived_at'
            -- The former table of a migration to partitions was sealed without waiting for the audit.
            ELSE coalesce((SELECT audited.reason FROM outbox_cdc.outbox_audited() AS audited WHERE taken_at < due.range_to),
                outbox_cdc.outbox_slots_behind(due.sealed_lsn))
        END;
        IF reason IS NULL THEN
            BEGIN
                IF due.oid IS NOT NULL AND outbox_cdc.outbox_reduce_partition(sealed) THEN
                    reason := outbox_cdc.outbox_kept_reason();
                ELSE
                    EXECUTE format('DROP TABLE IF EXISTS public.%I', sealed);
                    dropped := true;
                END IF;
                -- The slots have confirmed its events, so this is no deletion of undelivered ones.
                UPDATE outbox_cdc.outbox_deletion SET watched = watched - due.oid::oid::text
                WHERE due.oid IS NOT NULL AND NOT EXISTS (SELECT FROM pg_class c WHERE c.oid = due.oid);
            EXCEPTION WHEN lock_not_available OR dependent_objects_still_exist THEN
                reason := SQLERRM;
            END;
        END IF;
        IF dropped THEN
            reason := CASE WHEN due.oid IS NULL THEN 'it was gone: dropped by hand'
                ELSE (SELECT string_agg(format('slot %s had confirmed %s', slot_name, confirmed_flush_lsn), '; ')
                    FROM outbox_cdc.outbox_slot JOIN pg_replication_slots USING (slot_name)) END;
            UPDATE outbox_cdc.outbox_partition SET dropped_at = now(), dropped_after = reason, kept_because = NULL,
                kept_since = NULL WHERE partition_name = sealed;
        ELSE
            PERFORM outbox_cdc.outbox_note_kept(sealed, 'not dropped: ' || reason);
        END IF;
        RETURN NEXT;
    END LOOP;

    -- Prune the bookkeeping tables here, because every maintenance run ends with this function. Pruning outbox_large_row is safe:
    -- retention lists a large row again before it would delete it.
    DELETE FROM outbox_cdc.outbox_large_row WHERE changed_at < now() - interval '30 days' AND checked_for <> '{}';
    DELETE FROM outbox_cdc.outbox_partition p USING outbox_cdc.outbox_upkeep u
    WHERE p.dropped_at < now() - u.retention AND p.range_to < (
        SELECT range_to FROM outbox_cdc.outbox_partition WHERE dropped_at IS NOT NULL
        ORDER BY range_to DESC OFFSET (SELECT audit_rows - 1 FROM outbox_cdc.outbox_upkeep) LIMIT 1);
    DELETE FROM outbox_cdc.outbox_slot_log l USING outbox_cdc.outbox_upkeep u
    WHERE l.logged_at < now() - u.retention AND l.logged_at < (
        SELECT logged_at FROM outbox_cdc.outbox_slot_log
        ORDER BY logged_at DESC OFFSET (SELECT audit_rows - 1 FROM outbox_cdc.outbox_upkeep) LIMIT 1);
    PERFORM outbox_cdc.outbox_look_at_deletions();
END
$drop$;

CREATE OR REPLACE FUNCTION outbox_cdc.outbox_note_kept(partition_name name, reason text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $kept$
    UPDATE outbox_cdc.outbox_partition p SET kept_because = $2, kept_since = coalesce(p.kept_since, now())
    WHERE p.partition_name = $1 AND p.kept_because IS DISTINCT FROM $2
$kept$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_partition'], ARRAY[
    'outbox_cdc.outbox_make_partitions(text)', 'outbox_cdc.outbox_close_partition()', 'outbox_cdc.outbox_detach_partition(name)',
    'outbox_cdc.outbox_drop_partitions()', 'outbox_cdc.outbox_note_kept(name, text)', 'outbox_cdc.outbox_reduce_partition(name)',
    'outbox_cdc.outbox_show_partition(name)']);

REVOKE ALL ON FUNCTION outbox_cdc.outbox_make_partitions(text), outbox_cdc.outbox_close_partition(),
    outbox_cdc.outbox_detach_partition(name), outbox_cdc.outbox_drop_partitions(), outbox_cdc.outbox_note_kept(name, text),
    outbox_cdc.outbox_reduce_partition(name), outbox_cdc.outbox_show_partition(name) FROM PUBLIC;
GRANT SELECT ON outbox_cdc.outbox_partition TO outbox_monitor;

-- Partitions that were reduced before 0.10.0 have no replica identity.
DO $identity$
DECLARE
    reduced regclass;
BEGIN
    FOR reduced IN
        SELECT c.oid FROM outbox_cdc.outbox_partition p
        JOIN pg_class c ON c.oid = to_regclass(format('public.%I', p.partition_name))
        JOIN pg_attribute ON attrelid = c.oid AND attname = 'original_xmin'
        WHERE p.dropped_at IS NULL AND c.relreplident = 'd'
    LOOP
        EXECUTE format('ALTER TABLE %s REPLICA IDENTITY FULL', reduced);
    END LOOP;
END
$identity$;

-- If outbox_partition was dropped, register the partitions that maintenance has created, which new ones would overlap.
INSERT INTO outbox_cdc.outbox_partition (partition_name, range_from, range_to)
SELECT relname, bounds[1]::timestamptz, bounds[2]::timestamptz
FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid,
    regexp_match(pg_get_expr(relpartbound, c.oid), 'FROM [(]''(.*)''[)] TO [(]''(.*)''[)]') AS bounds
WHERE inhparent = 'public.outbox'::regclass AND relname ~ '_[0-9]{8}(_[0-9]{2})?(_part[0-9]+)?$' AND bounds IS NOT NULL
  AND (SELECT partition_by FROM outbox_cdc.outbox_upkeep) IS NOT NULL AND NOT EXISTS (SELECT FROM outbox_cdc.outbox_partition);

-- Create the initial partitions, so that the outbox accepts inserts.
DO $first$
DECLARE
    callers_timeout constant text := current_setting('lock_timeout');
BEGIN
    WHILE EXISTS (SELECT FROM outbox_cdc.outbox_make_partitions()) LOOP
    END LOOP;
    PERFORM set_config('lock_timeout', callers_timeout, true);
END
$first$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('26_partitions.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
