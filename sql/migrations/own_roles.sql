-- Gives this database's outbox and inbox roles of their own, in place of those that it shares with another database.
-- PostgreSQL 14 to 18. Tables, slots and publications keep their names, and applications can keep running.
--
-- The shared roles lose every privilege here, so stop the connector or relay first. Afterwards, run outboxctl schema apply
-- --set-passwords, and give the connector, the monitor and the relay their new logins.
--
-- Settings (SET before this script):
--   outbox.new_name  the pipeline's name, which prefixes the new roles (required)
--   outbox.logins    this database's own roles, separated by commas; they move from the shared roles to the new ones (required)
--
-- Run as: a superuser, or your managed service's administrator.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

DO $migration$
DECLARE
    new_name constant text := current_setting('outbox.new_name', true);
    prefix constant text := replace(new_name, '-', '_') || '_';
    logins constant regrole[] := ARRAY(
        SELECT quote_ident(trim(login))::regrole FROM unnest(string_to_array(current_setting('outbox.logins', true), ',')) AS login);
    here constant oid := (SELECT oid FROM pg_database WHERE datname = current_database());
    shared record;
    own text;
    statement text;
BEGIN
    IF (new_name ~ '^[a-z][a-z0-9_-]{0,35}$' AND new_name !~ '^outbox$' AND logins <> '{}') IS NOT TRUE THEN
        RAISE EXCEPTION 'settings outbox.new_name and outbox.logins are missing or invalid'
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'For example: SET outbox.new_name = ''billing''; SET outbox.logins = ''billing_app, billing_admin'';';
    END IF;
    -- The roles of the parts that are installed here.
    FOR shared IN
        SELECT r.oid, r.rolname, r.rolcanlogin, kind
        FROM (VALUES ('outbox_owner', '{owner,writer,cdc,monitor,relay,maintenance,recovery}'::text[]),
                ('inbox_owner', '{owner,consumer}')) AS part (owner, kinds)
        CROSS JOIN unnest(kinds) AS kind
        JOIN pg_roles r ON r.rolname = regexp_replace(owner, 'owner$', kind)
        WHERE EXISTS (SELECT FROM pg_shdepend WHERE dbid = here AND refobjid = to_regrole(owner) AND deptype = 'o')
        ORDER BY kind = 'owner'
    LOOP
        -- schema apply creates these two logins with their passwords.
        own := CASE WHEN shared.kind NOT IN ('maintenance', 'recovery')
            THEN prefix || substring(shared.rolname FROM '(?:out|in)box_[a-z]+$') END;
        IF own IS NOT NULL THEN
            EXECUTE format('CREATE ROLE %I %s', own, CASE WHEN shared.rolcanlogin THEN 'LOGIN' END);
        END IF;
        FOR statement IN
            SELECT concat(
                CASE WHEN own IS NOT NULL THEN format('GRANT %s %s ON %s TO %I; ', privilege_type, columns, object, own) END,
                format('REVOKE %s %s ON %s FROM %I', privilege_type, columns, object, shared.rolname))
            FROM (
                SELECT oid::regclass::text, '', relacl, relowner FROM pg_class
                UNION ALL SELECT attrelid::regclass::text, format('(%I)', attname), attacl, 0 FROM pg_attribute WHERE NOT attisdropped
                UNION ALL SELECT 'ROUTINE ' || oid::regprocedure::text, '', proacl, proowner FROM pg_proc
                UNION ALL SELECT 'SCHEMA ' || oid::regnamespace::text, '', nspacl, nspowner FROM pg_namespace
                UNION ALL SELECT format('DATABASE %I', datname), '', datacl, datdba FROM pg_database WHERE oid = here
            ) AS granted (object, columns, acl, owner), aclexplode(acl)
            WHERE grantee = shared.oid AND grantee <> owner
            UNION ALL
            SELECT DISTINCT format('GRANT %I TO %s %s; REVOKE %I FROM %2$s', own, member::regrole,
                CASE WHEN admin_option THEN 'WITH ADMIN OPTION' END, shared.rolname)
            FROM pg_auth_members WHERE roleid = shared.oid AND member = ANY (logins::oid[]) AND own IS NOT NULL
        LOOP
            EXECUTE statement;
        END LOOP;
        IF shared.kind = 'owner' THEN
            IF NOT pg_has_role(own, 'USAGE') THEN
                EXECUTE format('GRANT %I TO %I', own, current_user);
            END IF;
            EXECUTE format('REASSIGN OWNED BY %I TO %I', shared.rolname, own);
        END IF;
        IF EXISTS (SELECT FROM pg_shdepend WHERE refobjid = shared.oid
                AND (dbid = here OR (classid = 'pg_database'::regclass AND objid = here))) THEN
            RAISE EXCEPTION 'role % would keep access to this database, so nothing was changed', shared.rolname
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      HINT = 'Remove the policies, default privileges and other roles'' grants that name it, and apply this script again.';
        END IF;
    END LOOP;
    IF EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'outbox_guard_publication') THEN
        EXECUTE format('ALTER EVENT TRIGGER outbox_guard_publication RENAME TO %I',
            prefix || substring('outbox_guard_publication' FROM 'outbox.guard.publication$'));
    END IF;
END
$migration$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
