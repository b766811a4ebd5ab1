-- Drops an inbox that was never used, with its roles. Before 0.13.0, every producer got one. PostgreSQL 14 to 18. Safe to reapply.
-- An inbox counts as used if it has a row, or if a role was granted inbox_consumer or INSERT.
--
-- Run as: a superuser, or the role that installed the inbox.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $unused$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_class WHERE oid = to_regclass('public.inbox_offset') AND relowner = to_regrole('inbox_owner'))
        OR EXISTS (SELECT FROM pg_auth_members WHERE roleid = to_regrole('inbox_consumer') AND NOT admin_option)
        OR EXISTS (SELECT FROM pg_class, aclexplode(relacl) WHERE oid = to_regclass('public.inbox_offset')
            AND privilege_type = 'INSERT' AND grantee NOT IN (relowner, to_regrole('inbox_consumer')))
    THEN
        RETURN;
    END IF;
    LOCK TABLE public.inbox, public.inbox_message, public.inbox_offset;
    IF EXISTS (SELECT FROM public.inbox) OR EXISTS (SELECT FROM public.inbox_message) OR EXISTS (SELECT FROM public.inbox_offset) THEN
        RETURN;
    END IF;
    DROP TABLE public.inbox, public.inbox_message, public.inbox_offset;
    RAISE NOTICE 'dropped public.inbox, which no consumer has used';
    BEGIN
        REVOKE ALL ON SCHEMA public FROM inbox_owner, inbox_consumer;
        EXECUTE format('REVOKE ALL ON DATABASE %I FROM inbox_owner, inbox_consumer', current_database());
        DROP ROLE inbox_owner, inbox_consumer;
    EXCEPTION WHEN dependent_objects_still_exist OR insufficient_privilege THEN
        RAISE WARNING 'the roles inbox_owner and inbox_consumer remain: %', SQLERRM;
    END;
EXCEPTION WHEN dependent_objects_still_exist OR insufficient_privilege THEN
    RAISE WARNING 'public.inbox remains: %', SQLERRM;
END
$unused$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
