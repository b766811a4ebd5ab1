-- Drops the pipeline's roles after uninstall.sql, and gives what they own to the current role. PostgreSQL 14 to 18. Safe to reapply.
-- If another database or object still uses one of them, the script warns and keeps them all.
--
-- Run as: a superuser, or the role that created them.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $roles$
DECLARE
    kinds constant text[] := ARRAY['owner', 'writer', 'cdc', 'monitor', 'maintenance', 'recovery', 'relay'];
    roles constant regrole[] := array_remove(
        ARRAY(SELECT to_regrole(regexp_replace('outbox_owner', 'owner$', kind)) FROM unnest(kinds) AS kind), NULL);
    listed constant text := array_to_string(roles, ', ');
    others constant text := (SELECT string_agg(DISTINCT datname, ', ') FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
        WHERE refobjid = ANY (roles::oid[]) AND datname <> current_database());
    target text;
    detail text;
BEGIN
    IF to_regrole('outbox_owner') IS NULL THEN
        RETURN;
    ELSIF EXISTS (SELECT FROM pg_proc WHERE proowner = 'outbox_owner'::regrole AND proname ~ '_event_is_legal$') THEN
        RAISE WARNING 'the roles % remain, because an outbox of this database is installed with them', listed;
        RETURN;
    END IF;
    EXECUTE format('REASSIGN OWNED BY outbox_owner TO %I', current_user);
    FOR target IN
        SELECT format('DATABASE %I', current_database())
        UNION ALL SELECT format('SCHEMA %I', nspname) FROM pg_namespace WHERE nspname = 'public'
        UNION ALL SELECT format('TABLE %s', oid::regclass) FROM pg_class WHERE oid = to_regclass('public.outbox')
        UNION ALL SELECT format('FUNCTION %s', oid::regprocedure) FROM pg_proc
            WHERE proname = 'pg_logical_emit_message' AND proacl IS NOT NULL
    LOOP
        EXECUTE format('REVOKE ALL ON %s FROM %s', target, listed);
    END LOOP;
    IF others IS NOT NULL THEN
        RAISE WARNING 'the roles % remain, because database % uses them', listed, others;
        RETURN;
    END IF;
    EXECUTE 'DROP ROLE ' || listed;
    RAISE NOTICE 'dropped the roles %', listed;
EXCEPTION WHEN dependent_objects_still_exist OR insufficient_privilege THEN
    GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
    RAISE WARNING E'the roles % remain: %\n%', listed, SQLERRM, detail;
END
$roles$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
