-- 10  Roles of the outbox pipeline. PostgreSQL 14 to 18. May be applied again at any time.
--
--   outbox_owner    NOLOGIN             owns what these scripts create; maintenance runs with its privileges
--   outbox_writer   NOLOGIN             may insert events; GRANT outbox_writer TO the login roles of the applications
--   outbox_cdc      LOGIN REPLICATION   the login of the Debezium connector
--   outbox_monitor  LOGIN, pg_monitor   the login of the slot monitor
--
-- No password is set here, so password authentication rejects both logins until you set one.
-- An existing role keeps its attributes and privileges; only missing ones are added.
--
-- If the installing role lacks privileges, one message lists what an administrator must run for all scripts.
--
-- Settings (SET before this script, or see README.md):
--   outbox.replication  on (default) or off; off is for application tests: no slot, no publication, nothing is published
--   outbox.polling      as in 65_polling.sql; when it is on, outbox_cdc does not need REPLICATION
--   outbox.shared_roles off (default); on allows the roles of an outbox in another database
--
-- Run as:   a superuser, or see "Without a superuser" in sql/README.md.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

-- Roles belong to the whole server. If two databases shared them, their members could use both.
DO $shared$
DECLARE
    databases constant text[] := ARRAY(
        SELECT DISTINCT datname FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
        WHERE refobjid = to_regrole('outbox_owner') AND deptype = 'o' ORDER BY 1);
    others constant text := array_to_string(array_remove(databases, current_database()::text), ', ');
BEGIN
    IF others = '' OR lower(current_setting('outbox.shared_roles', true)) = 'on' THEN
        RETURN;
    ELSIF current_database() <> ALL (databases) THEN
        RAISE EXCEPTION 'role outbox_owner and its related roles serve database %', others
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'Give this installation its own roles with the --name of outboxctl schema apply or init. '
                      'See docs/how-to/install.md#shared-roles.';
    END IF;
    RAISE WARNING 'the roles of this outbox also serve database %, so their members can use both. '
        'Separate them with migrations/own_roles.sql: see docs/how-to/install.md#shared-roles.', others;
END
$shared$;

DO $roles$
DECLARE
    replication constant text := lower(coalesce(nullif(current_setting('outbox.replication', true), ''), 'on'));
    polling constant boolean := lower(coalesce(nullif(current_setting('outbox.polling', true), ''), 'off')) = 'on'
        OR EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE (nspname, relname, attname) = ('public', 'outbox', 'published_at') AND NOT atthasdef
              AND EXISTS (SELECT FROM pg_class WHERE relname = 'outbox_shard' AND relnamespace IN (n.oid, to_regnamespace('outbox_cdc'))));
    slot constant text := coalesce(nullif(current_setting('outbox.slot_name', true), ''), 'outbox');
    needs_slot constant boolean := replication = 'on' AND NOT polling
        AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') = slot);
    -- Amazon RDS offers a role instead of the REPLICATION attribute.
    rds constant oid := to_regrole('rds_replication');
    grant_replication constant text :=
        CASE WHEN rds IS NULL THEN 'ALTER ROLE %I REPLICATION;' ELSE 'GRANT rds_replication TO %I;' END;
    replicators constant name[] := ARRAY(
        SELECT rolname FROM pg_roles WHERE rolsuper OR rolreplication OR pg_has_role(oid, rds, 'MEMBER'));
    target_schema constant oid := (SELECT oid FROM pg_namespace WHERE nspname = 'public');
    may_create_roles constant boolean := (SELECT rolsuper OR rolcreaterole FROM pg_roles WHERE rolname = current_user);
    is_superuser constant boolean := (SELECT rolsuper FROM pg_roles WHERE rolname = current_user);
    wanted record;
    statement text;
    planned text[] := '{}';
    for_later_scripts text[];
BEGIN
    IF replication NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.replication is "%"', replication
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    FOR wanted IN
        SELECT name, may_log_in, oid, rolsuper, rolcanlogin FROM (VALUES
            ('outbox_owner', false),
            ('outbox_writer', false),
            ('outbox_cdc', true),
            ('outbox_monitor', true)) AS r (name, may_log_in)
        LEFT JOIN pg_roles ON rolname = name
    LOOP
        IF wanted.rolsuper THEN
            RAISE EXCEPTION 'role % is a superuser', wanted.name
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = 'Each role of the pipeline must have only the privileges that it needs.',
                      HINT = format('ALTER ROLE %I NOSUPERUSER, then apply this script again.', wanted.name);
        ELSIF wanted.oid IS NULL THEN
            planned := planned || format('CREATE ROLE %I%s;', wanted.name, CASE WHEN wanted.may_log_in THEN ' LOGIN' END);
        ELSIF wanted.may_log_in AND NOT wanted.rolcanlogin THEN
            planned := planned || format('ALTER ROLE %I LOGIN;', wanted.name);
        END IF;
    END LOOP;
    planned := planned || ARRAY(SELECT command FROM (VALUES
        -- Name the grantee: the keyword for the current role crashes servers with supautils before 3.2.3.
        (format('GRANT outbox_owner TO %I;', current_user),
            NOT is_superuser AND pg_has_role(to_regrole('outbox_owner'), 'USAGE') IS NOT TRUE),
        (format(grant_replication, 'outbox_cdc'), replication = 'on' AND NOT polling AND 'outbox_cdc' <> ALL (replicators)),
        ('GRANT pg_monitor TO outbox_monitor;',
            replication = 'on' AND pg_has_role(to_regrole('outbox_monitor'), 'pg_monitor', 'MEMBER') IS NOT TRUE))
        AS s (command, needed) WHERE needed);

    for_later_scripts := ARRAY(SELECT command FROM (VALUES
        ('CREATE ROLE outbox_relay LOGIN;', polling AND NOT may_create_roles AND to_regrole('outbox_relay') IS NULL),
        (format('GRANT CREATE, CONNECT ON DATABASE %I TO %I WITH GRANT OPTION;', current_database(), current_user),
            (needs_slot OR target_schema IS NULL OR to_regnamespace('outbox_cdc') IS NULL)
                AND NOT has_database_privilege(current_database(), 'CREATE')),
        (format('GRANT USAGE, CREATE ON SCHEMA public TO %I WITH GRANT OPTION;', current_user),
            NOT has_schema_privilege(target_schema, 'CREATE WITH GRANT OPTION')
                AND NOT has_schema_privilege(coalesce(to_regrole('outbox_owner'), 0), target_schema, 'CREATE')),
        (format(grant_replication, current_user) || ' -- or apply 40_slot.sql as outbox_cdc',
            needs_slot AND current_user <> ALL (replicators)),
        ('-- Set wal_level = logical and restart the server.', needs_slot AND current_setting('wal_level') <> 'logical'))
        AS s (command, needed) WHERE needed);

    BEGIN
        FOREACH statement IN ARRAY planned LOOP
            EXECUTE statement;
        END LOOP;
    EXCEPTION WHEN insufficient_privilege THEN
        -- The statements that succeeded were rolled back, so the list includes them.
        RAISE EXCEPTION 'role % lacks privileges to install the outbox', current_user
            USING ERRCODE = 'insufficient_privilege',
                  DETAIL = SQLERRM,
                  HINT = format(E'Ask an administrator to run this in database %I, then apply the scripts again:\n%s',
                      current_database(), array_to_string(planned || for_later_scripts || ARRAY(
                          SELECT '-- After the installation, apply 30_publication.sql once to create its event trigger.'
                          WHERE needs_slot), E'\n'));
    END;
    IF for_later_scripts <> '{}' THEN
        RAISE WARNING E'the remaining scripts need an administrator to run this in database %:\n%',
            current_database(), array_to_string(for_later_scripts, E'\n');
    END IF;

    -- Optional for the relay; it prepares a later switch to the connector.
    IF polling AND 'outbox_cdc' <> ALL (replicators) THEN
        BEGIN
            EXECUTE format(grant_replication, 'outbox_cdc');
        EXCEPTION WHEN insufficient_privilege THEN
            NULL;
        END;
    END IF;
END
$roles$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
