-- 24  Records deletions from the outbox. PostgreSQL 14 to 18. May be applied again at any time.
--
-- A deleted row remains only in the WAL until its slot has delivered it. The monitor and a recovery must know whether there is
-- such a row, and cannot ask a slot that is lost, or too large to decode. Triggers therefore store the WAL position of the latest
-- DELETE, TRUNCATE or UPDATE of an event. They ignore retention, replays and the relay's updates, and cost an INSERT nothing.
--
--   outbox_deleted_lsn   that position. A sequence takes no lock, and is in the WAL before the deletion commits
--   outbox_self_deleted  when a transaction last deleted an event that it had just written, in seconds since 1970
--   outbox_deletion      the triggers as they were last seen, and the deletion that all slots have passed
--
-- Settings: outbox.replication, as in 30_publication.sql; off creates no triggers.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

CREATE SEQUENCE IF NOT EXISTS outbox_cdc.outbox_deleted_lsn;
CREATE SEQUENCE IF NOT EXISTS outbox_cdc.outbox_self_deleted;
CREATE TABLE IF NOT EXISTS outbox_cdc.outbox_deletion (
    only_row      boolean     PRIMARY KEY DEFAULT true CHECK (only_row),
    watched       jsonb       NOT NULL DEFAULT '{}',
    watched_since timestamptz NOT NULL DEFAULT clock_timestamp(),
    watched_lsn   bigint,
    passed_lsn    bigint
);
COMMENT ON TABLE outbox_cdc.outbox_deletion IS 'Whether events were deleted from the outbox before their delivery.';
COMMENT ON COLUMN outbox_cdc.outbox_deletion.watched_since IS 'Earlier deletions may not have been recorded.';
COMMENT ON COLUMN outbox_cdc.outbox_deletion.passed_lsn IS 'The position of the latest deletion that all slots have passed.';

-- Call it after the transaction has written. No slot's restart_lsn then passes the position until the slot has confirmed the whole
-- transaction. So one call covers all of it, and it does not matter in which order two sessions store their positions.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_mark_deleted(OUT marked bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $mark$
BEGIN
    marked := setval('outbox_cdc.outbox_deleted_lsn', (pg_current_wal_insert_lsn() - '0/0')::bigint);
-- The deletion must not fail. A server that shows no WAL position has no slot, and a dropped sequence counts as a change.
EXCEPTION WHEN OTHERS THEN
    marked := NULL;
END
$mark$;

CREATE OR REPLACE FUNCTION outbox_cdc.outbox_on_deletion() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $on$
BEGIN
    IF outbox_cdc.outbox_mark_deleted() IS NOT NULL AND TG_OP = 'DELETE' THEN
        PERFORM setval(to_regclass('outbox_cdc.outbox_self_deleted'), extract(epoch FROM now())::bigint) WHERE age(OLD.xmin) <= 0;
    END IF;
    RETURN NULL;
END
$on$;

-- The version of the triggers of each table that stores events, or null if one is missing or disabled. Any change of a trigger
-- changes its xmin, and a restored dump has other ids. It takes no lock.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_watched_now() RETURNS jsonb
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $now$
    WITH RECURSIVE relation (relid) AS (
        SELECT unnest(ARRAY[to_regclass('public.outbox'), to_regclass('public.outbox_next')]::oid[]
            -- Retention detaches a partition before the slots have confirmed it.
            || ARRAY(SELECT conrelid FROM pg_constraint c JOIN pg_depend ON (classid, objid) = ('pg_constraint'::regclass, c.oid)
                WHERE conname = 'outbox_sealed' AND refobjid = to_regproc('outbox_cdc.outbox_refuse')))
        UNION SELECT inhrelid FROM pg_inherits JOIN relation ON inhparent = relid)
    SELECT jsonb_build_object('sequence', to_regclass('outbox_cdc.outbox_deleted_lsn')::oid) || coalesce(jsonb_object_agg(relid, (
            SELECT string_agg(xmin::text, ' ' ORDER BY oid) FROM pg_trigger
            WHERE tgrelid = relid AND tgfoid = 'outbox_cdc.outbox_on_deletion'::regproc AND tgenabled = 'A' HAVING count(*) = 3)), '{}')
    FROM relation JOIN pg_class c ON c.oid = relid WHERE relkind <> 'p'
$now$;

-- The triggers belong to each partition, so that they see its own TRUNCATE, and stay when it is detached.
-- Locks: SHARE ROW EXCLUSIVE on that table, which blocks its writers.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_watch_table(source regclass) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $watch$
DECLARE
    marked constant text := 'outbox_script.deleted_' || md5('public.outbox');
    -- Only a transaction's first row is queued, however many it changes.
    first_row constant text := format($$WHEN current_setting(%1$L, true) = 'on' THEN false
        WHEN current_setting('outbox_script.own_deletion', true) = 'on' THEN false$$, marked);
    mark constant text := format($$ELSE set_config(%L, 'on', true) = 'on'$$, marked);
    -- UPDATE OF would prevent changing a column's type.
    unpublished constant text := $$'{created_at, seq, published_at, attempts}'::text[]$$;
BEGIN
    IF NOT EXISTS (SELECT FROM outbox_cdc.outbox_deletion) THEN
        RETURN;
    END IF;
    EXECUTE format($$
        CREATE OR REPLACE TRIGGER outbox_on_delete AFTER DELETE ON %1$s FOR EACH ROW WHEN (CASE %2$s %3$s END)
            EXECUTE FUNCTION outbox_cdc.outbox_on_deletion();
        CREATE OR REPLACE TRIGGER outbox_on_update AFTER UPDATE ON %1$s FOR EACH ROW WHEN (CASE %2$s
            WHEN current_user ~ 'outbox[_]relay$' OR current_user ~ 'outbox[_]owner$' AND pg_trigger_depth() > 0 THEN false
            WHEN to_jsonb(OLD) - %4$s = to_jsonb(NEW) - %4$s THEN false %3$s END)
            EXECUTE FUNCTION outbox_cdc.outbox_on_deletion();
        CREATE OR REPLACE TRIGGER outbox_on_truncate AFTER TRUNCATE ON %1$s EXECUTE FUNCTION outbox_cdc.outbox_on_deletion();
        ALTER TABLE %1$s ENABLE ALWAYS TRIGGER outbox_on_delete, ENABLE ALWAYS TRIGGER outbox_on_update,
            ENABLE ALWAYS TRIGGER outbox_on_truncate$$, source, first_row, mark, unpublished);
END
$watch$;

-- Whether every registered slot has delivered the transaction that stored this position.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_slots_passed(deleted bigint) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $passed$
BEGIN
    IF (SELECT bool_and(restart_lsn > '0/0'::pg_lsn + deleted)
        FROM outbox_cdc.outbox_slot JOIN pg_replication_slots USING (slot_name)) THEN
        RETURN outbox_cdc.outbox_slots_behind('0/0'::pg_lsn + deleted) IS NULL;
    END IF;
    RETURN false;
END
$passed$;

-- Restores missing triggers, and counts any change of them or of the partitions as a deletion. Then records a deletion that the
-- slots have passed, which a lost slot could no longer show. Maintenance and the monitor call it.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_look_at_deletions() RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '50ms' AS $look$
DECLARE
    unwatched oid;
    deleted bigint;
BEGIN
    FOR unwatched IN SELECT oid FROM jsonb_each_text(outbox_cdc.outbox_watched_now() - 'sequence') JOIN pg_class ON oid = key::oid
        WHERE value IS NULL AND pg_has_role(relowner, 'USAGE')
    LOOP
        BEGIN
            PERFORM outbox_cdc.outbox_watch_table(unwatched);
        EXCEPTION WHEN lock_not_available OR insufficient_privilege OR wrong_object_type THEN
            NULL; -- outbox_deleted_events names the table.
        END;
    END LOOP;
    UPDATE outbox_cdc.outbox_deletion SET watched = outbox_cdc.outbox_watched_now(), watched_since = clock_timestamp()
    WHERE watched <> outbox_cdc.outbox_watched_now();
    IF FOUND THEN
        UPDATE outbox_cdc.outbox_deletion SET watched_lsn = outbox_cdc.outbox_mark_deleted();
    END IF;
    deleted := pg_sequence_last_value(to_regclass('outbox_cdc.outbox_deleted_lsn'));
    UPDATE outbox_cdc.outbox_deletion SET passed_lsn = deleted
    WHERE passed_lsn IS DISTINCT FROM deleted AND outbox_cdc.outbox_slots_passed(deleted);
EXCEPTION WHEN lock_not_available THEN
    NULL; -- Another session is doing the same, and until then nothing counts as passed.
END
$look$;

-- Why the outbox may lack an event that this slot has not delivered; NULL if it has them all. Pass intact = false after a gap,
-- when the slot's position proves nothing. Otherwise the answer also covers the time for which the slot would be missing.
CREATE OR REPLACE FUNCTION outbox_cdc.outbox_deleted_events(slot name, intact boolean) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $deleted$
DECLARE
    deleted constant bigint := pg_sequence_last_value(to_regclass('outbox_cdc.outbox_deleted_lsn'));
    found_now constant jsonb := outbox_cdc.outbox_watched_now();
    seen outbox_cdc.outbox_deletion;
    unwatched text;
BEGIN
    SELECT * INTO seen FROM outbox_cdc.outbox_deletion;
    SELECT min(key::oid::regclass::text) INTO unwatched FROM jsonb_each_text(found_now) WHERE value IS NULL AND key <> 'sequence';
    IF unwatched IS NOT NULL THEN
        RETURN format('deletions from %s are not recorded, since its triggers are missing or disabled '
            '(outboxctl schema apply restores them)', unwatched);
    ELSIF seen.watched IS DISTINCT FROM found_now OR deleted IS NULL THEN
        RETURN 'rows of public.outbox may have been deleted, since it has lost a partition, had its triggers changed, or was restored';
    ELSIF intact AND to_timestamp(pg_sequence_last_value(to_regclass('outbox_cdc.outbox_self_deleted'))) > now() - interval '7 days' THEN
        RETURN 'within the last week, a writer has deleted rows of public.outbox in the transaction that inserted them';
    ELSIF deleted = seen.passed_lsn OR intact AND outbox_cdc.outbox_slots_passed(deleted) OR EXISTS (
            -- An earlier registration can have the position of another server.
            SELECT FROM outbox_cdc.outbox_slot
            WHERE slot_name = slot AND registered_at >= seen.watched_since AND (registered_lsn > '0/0'::pg_lsn + deleted
                -- 40_slot.sql registers 0/1 to publish the rows that it found, which owes nothing for earlier ones.
                OR registered_lsn = '0/1' AND deleted = seen.watched_lsn)) THEN
        RETURN NULL;
    ELSIF deleted = seen.watched_lsn THEN
        RETURN format('rows of public.outbox may have been deleted before %s, when that was not recorded',
            date_trunc('second', seen.watched_since));
    END IF;
    RETURN 'rows of public.outbox were deleted or changed, possibly before their delivery';
END
$deleted$;

CALL outbox_cdc.outbox_adopt(ARRAY['outbox_cdc.outbox_deletion', 'outbox_cdc.outbox_deleted_lsn', 'outbox_cdc.outbox_self_deleted'], ARRAY[
    'outbox_cdc.outbox_mark_deleted()', 'outbox_cdc.outbox_on_deletion()', 'outbox_cdc.outbox_watched_now()', 'outbox_cdc.outbox_watch_table(regclass)',
    'outbox_cdc.outbox_slots_passed(bigint)', 'outbox_cdc.outbox_look_at_deletions()', 'outbox_cdc.outbox_deleted_events(name, boolean)']);
REVOKE ALL ON FUNCTION outbox_cdc.outbox_mark_deleted(), outbox_cdc.outbox_on_deletion(), outbox_cdc.outbox_watched_now(),
    outbox_cdc.outbox_watch_table(regclass), outbox_cdc.outbox_slots_passed(bigint), outbox_cdc.outbox_look_at_deletions(),
    outbox_cdc.outbox_deleted_events(name, boolean) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION outbox_cdc.outbox_deleted_events(name, boolean) TO outbox_monitor;

DO $first$
BEGIN
    IF lower(current_setting('outbox.replication', true)) = 'off' THEN
        RETURN;
    END IF;
    INSERT INTO outbox_cdc.outbox_deletion SELECT WHERE NOT EXISTS (SELECT FROM outbox_cdc.outbox_deletion);
    IF EXISTS (SELECT FROM jsonb_each_text(outbox_cdc.outbox_watched_now()) WHERE value IS NULL) THEN
        PERFORM outbox_cdc.outbox_lock();
        -- Only the table's owner can enable a trigger, so maintenance cannot do this for a table of the application.
        PERFORM outbox_cdc.outbox_watch_table(oid) FROM pg_class WHERE oid = 'public.outbox'::regclass AND relkind = 'r'
            AND outbox_cdc.outbox_watched_now() ->> oid::text IS NULL;
    END IF;
    PERFORM outbox_cdc.outbox_look_at_deletions();
END
$first$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('24_deletions.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
