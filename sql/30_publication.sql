-- 30  The publication and its guard. PostgreSQL 14 to 18. May be applied again at any time.
--
-- Publishes only the inserts of public.outbox, through the partition root. Otherwise rows would carry partition names,
-- and the connector would silently filter them out.
-- From PostgreSQL 15, a column list omits created_at, which saves the connector a quarter of its work, and the columns
-- of 65_polling.sql. Reapply this script after adding a column to the outbox.
-- If you add other tables to the publication, the script keeps them and the operations that it publishes.
--
-- The publication must exist before the slot, because decoding uses the publication as it was when each row was written.
-- For the same reason, this script alters an existing publication and never recreates it.
-- An event trigger prevents dropping it, or removing the outbox from it: rows written meanwhile would be silently skipped.
-- If the installing role cannot create event triggers, the script warns and continues.
--
-- With shards there is one publication for each, named <publication>_1_of_4 and so on, whose row filter hashes aggregate_id.
-- During resharding, a comment marks each publication that receives no rows, because any role can read comments.
--
-- Settings (SET before this script, or see README.md):
--   outbox.replication         as in 10_roles.sql; off skips this script
--   outbox.publication_name    outbox (default)
--   outbox.publish_created_at  off (default) or on; on publishes all columns. 14 has no column lists and publishes all.
--   outbox.shards              1 to 64, from PostgreSQL 15; unset keeps the installed number, which is 1 at first
--   outbox.reshard             off (default) or on; on prepares another number, see docs/how-to/maintain.md#shards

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

DO $publication$
DECLARE
    installed_settings constant jsonb := current_setting('outbox_script.installed');
    publication text := coalesce(nullif(current_setting('outbox.publication_name', true), ''), installed_settings ->> 'publication_name', 'outbox');
    created_at_setting text := coalesce(nullif(current_setting('outbox.publish_created_at', true), ''), installed_settings ->> 'publish_created_at', 'off');
    has_column_lists constant boolean := current_setting('server_version_num')::int >= 150000;
    outbox_table constant regclass := to_regclass('public.outbox');
    existing record;
    column_list text := '';
    current_list text := '';
    strangers text;
    shared boolean;
    wanted_list text;
    problem text;
    membership oid;
    unchanged name[];
    shards_setting constant text := nullif(current_setting('outbox.shards', true), '');
    reshard constant text := lower(coalesce(nullif(current_setting('outbox.reshard', true), ''), 'off'));
    base constant text := publication;
    registered name[];
    installed int[];
    prepared int[];
    closed int[];
    shards int;
    preparing boolean;
    row_filter text;
    current_filter text;
BEGIN
    IF lower(current_setting('outbox.replication', true)) = 'off' THEN
        RETURN;
    END IF;
    IF lower(created_at_setting) NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.publish_created_at is "%"', created_at_setting
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Use on or off.';
    END IF;
    IF outbox_table IS NULL THEN
        RAISE EXCEPTION 'table public.outbox does not exist in database %', current_database()
            USING ERRCODE = 'undefined_table', HINT = 'Apply 20_outbox.sql first.';
    END IF;
    -- Stop here, or script 40 would create a slot that has no consumer and retains WAL indefinitely.
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = outbox_table AND attname = 'published_at' AND NOT atthasdef) THEN
        RAISE EXCEPTION 'the polling relay publishes public.outbox'
            USING ERRCODE = 'object_not_in_prerequisite_state',
                  HINT = 'Apply only scripts 10, 15, 20, 55 and 65. To switch to the connector, see '
                      'docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc.';
    END IF;

    IF shards_setting !~ '^([1-9]|[1-5][0-9]|6[0-4])$' OR reshard NOT IN ('on', 'off') THEN
        RAISE EXCEPTION 'setting outbox.shards is "%" and outbox.reshard is "%"', shards_setting, reshard
            USING ERRCODE = 'invalid_parameter_value', HINT = 'The first may be 1 to 64, the second on or off.';
    END IF;
    -- Read the slot registry too, because it still lists dropped publications. An administrator who only adds the guard may lack
    -- SELECT on the registry.
    IF has_table_privilege(to_regclass('outbox_cdc.outbox_slot'), 'SELECT') THEN
        registered := ARRAY(SELECT publication_name FROM outbox_cdc.outbox_slot);
    END IF;
    SELECT array_agg(DISTINCT n) FILTER (WHERE note NOT LIKE 'resharding: %'),
        array_agg(DISTINCT n) FILTER (WHERE note = 'resharding: prepared'),
        array_agg(DISTINCT n) FILTER (WHERE note LIKE 'resharding: closed %') INTO installed, prepared, closed
    FROM (SELECT pubname, coalesce(obj_description(p.oid, 'pg_publication'), '') AS note,
            coalesce(substring(pubname FROM '_[0-9]+_of_([0-9]+)$'), '1')::int AS n
        FROM pg_publication p FULL JOIN unnest(registered) AS r (pubname) USING (pubname)
        WHERE regexp_replace(pubname, '_[0-9]+_of_[0-9]+$', '') = base) AS family;
    shards := coalesce(shards_setting::int, installed[1], 1);
    preparing := coalesce(installed <> ARRAY[shards], false);
    problem := CASE
        WHEN base ~ '_[0-9]+_of_[0-9]+$' THEN 'outbox.publication_name names one shard. Leave out the suffix.'
        WHEN cardinality(installed) > 1 THEN format('Publications for %s shards overlap. Run outboxctl doctor.', installed)
        WHEN preparing AND reshard = 'off' THEN format('It has %s. Changing that needs outbox.reshard = on.', installed[1])
        WHEN preparing AND (closed IS NOT NULL OR prepared <> ARRAY[shards])
            THEN 'An earlier change is unfinished. Apply migrations/reshard_2_retire.sql.'
        WHEN shards = 1 THEN NULL
        WHEN NOT has_column_lists THEN 'Row filters need PostgreSQL 15 or newer.'
        WHEN base <> coalesce(nullif(current_setting('outbox.slot_name', true), ''), installed_settings ->> 'slot_name', 'outbox') OR length(base) > 54
            THEN 'outbox.slot_name and outbox.publication_name must be equal, with at most 54 characters.'
        WHEN lower(current_setting('outbox.table_free', true)) = 'on' OR to_regproc('public.outbox_emit') IS NOT NULL
            THEN 'Every shard would deliver each table-free event. Turn outbox.table_free off and drop public.outbox_emit.'
        END;
    IF problem IS NOT NULL THEN
        RAISE EXCEPTION 'publication % cannot have % shard(s)', base, shards
            USING ERRCODE = 'object_not_in_prerequisite_state', DETAIL = problem, HINT = 'See docs/how-to/maintain.md#shards.';
    END IF;

    IF has_column_lists AND lower(created_at_setting) = 'off' THEN
        SELECT format('(%s)', string_agg(quote_ident(attname), ', ' ORDER BY attnum)) INTO column_list
        FROM pg_attribute
        WHERE attrelid = outbox_table AND attnum > 0 AND NOT attisdropped
          AND attgenerated = '' AND attname <> 'created_at'
          AND NOT (attname IN ('seq', 'published_at', 'attempts') AND to_regclass('outbox_cdc.outbox_shard') IS NOT NULL);
    END IF;

    FOR shard IN 1..shards LOOP
        publication := base || CASE WHEN shards > 1 THEN format('_%s_of_%s', shard, shards) ELSE '' END;
        -- Written as pg_get_expr prints it, for the comparison below. Without COALESCE, a NULL would match no shard.
        row_filter := CASE WHEN preparing THEN 'false' WHEN shards > 1
            THEN format('(abs((hashtext(COALESCE(aggregate_id, %L::text)) %% %s)) = %s)', '', shards, shard - 1) END;
        SELECT * INTO existing FROM pg_publication WHERE pubname = publication;
        IF NOT FOUND THEN
            EXECUTE format('CREATE PUBLICATION %I FOR TABLE %s %s %s WITH (publish = ''insert'', '
                'publish_via_partition_root = true)', publication, outbox_table, column_list, 'WHERE (' || row_filter || ')');
            IF preparing THEN
                EXECUTE format('COMMENT ON PUBLICATION %I IS ''resharding: prepared''', publication);
            END IF;
            CONTINUE;
        END IF;

        -- The publication may include other tables, with two exceptions. Enabling publish_via_partition_root must not change
        -- the name under which a partitioned table is published. A row filter cannot be combined with published updates or
        -- deletes, because PostgreSQL would then reject those statements on the outbox.
        SELECT bool_or(prrelid <> outbox_table) AND (bool_or(prrelid = outbox_table) OR publication = ANY (registered))
                AND bool_and(prrelid IS DISTINCT FROM to_regclass('public.outbox_unpartitioned'))
                AND (existing.pubviaroot OR bool_and(prrelid = outbox_table OR relkind <> 'p'))
                AND (row_filter IS NULL OR NOT (existing.pubupdate OR existing.pubdelete))
            INTO shared
        FROM pg_publication_rel JOIN pg_class c ON c.oid = prrelid WHERE prpubid = existing.oid;
        shared := coalesce(shared, false);

        -- Find publication contents that cannot be altered, or that other subscribers may depend on.
        SELECT string_agg(what, '; ') INTO strangers FROM (
            SELECT 'it publishes ALL TABLES' AS what WHERE existing.puballtables
            UNION ALL
            SELECT 'it also publishes table ' || prrelid::regclass FROM pg_publication_rel
            WHERE prpubid = existing.oid AND prrelid <> outbox_table AND NOT shared) AS s;
        IF has_column_lists AND strangers IS NULL THEN
            SELECT string_agg(what, '; ') INTO strangers FROM (
                SELECT 'it publishes all tables of schema ' || pnnspid::regnamespace AS what
                FROM pg_publication_namespace WHERE pnpubid = existing.oid
                UNION ALL
                SELECT 'it has the row filter WHERE ' || pg_get_expr(prqual, prrelid) FROM pg_publication_rel
                WHERE prpubid = existing.oid AND prrelid = outbox_table AND prqual IS NOT NULL AND row_filter IS NULL) AS s;
        END IF;
        IF strangers IS NOT NULL THEN
            RAISE EXCEPTION 'publication % exists and does not publish exactly the outbox', publication
                USING ERRCODE = 'object_not_in_prerequisite_state',
                      DETAIL = strangers,
                      HINT = CASE WHEN EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = existing.oid
                              AND prrelid = to_regclass('public.outbox_unpartitioned'))
                          THEN 'The outbox was moved to partitions. To remove the former table from the publication, see '
                              'docs/how-to/maintain.md#partition-an-existing-outbox, step 3.'
                          ELSE 'Choose another name: SET outbox.publication_name = ''...'', and the same in '
                              'publication.name of the connector. Do not drop a publication that a slot reads.' END;
        END IF;

        -- Altered only where something differs, so that applying this again takes no lock and writes no catalog row.
        IF NOT existing.pubinsert OR NOT existing.pubviaroot
                OR NOT shared AND (existing.pubupdate OR existing.pubdelete OR existing.pubtruncate) THEN
            EXECUTE format('ALTER PUBLICATION %I SET (publish = %L, publish_via_partition_root = true)', publication,
                concat_ws(', ', 'insert', CASE WHEN shared AND existing.pubupdate THEN 'update' END,
                    CASE WHEN shared AND existing.pubdelete THEN 'delete' END,
                    CASE WHEN shared AND existing.pubtruncate THEN 'truncate' END));
        END IF;
        IF has_column_lists THEN
            SELECT coalesce(format('(%s)', string_agg(quote_ident(a.attname), ', ' ORDER BY a.attnum)
                    FILTER (WHERE a.attname IS NOT NULL)), '')
                INTO current_list
            FROM pg_publication_rel r
            LEFT JOIN pg_attribute a ON a.attrelid = r.prrelid AND a.attnum = ANY (r.prattrs)
            WHERE r.prpubid = existing.oid AND r.prrelid = outbox_table AND r.prattrs IS NOT NULL
            HAVING count(*) > 0;
            current_list := coalesce(current_list, '');
            current_filter := (SELECT pg_get_expr(prqual, prrelid) FROM pg_publication_rel
                WHERE prpubid = existing.oid AND prrelid = outbox_table);
        END IF;
        -- Published updates and deletes fail unless the list covers the replica identity, which can include created_at.
        wanted_list := CASE WHEN shared AND (existing.pubupdate OR existing.pubdelete OR current_list = '') THEN '' ELSE column_list END;
        SELECT oid INTO membership FROM pg_publication_rel WHERE prpubid = existing.oid AND prrelid = outbox_table;
        IF current_filter IS DISTINCT FROM row_filter THEN
            RAISE WARNING 'restoring the row filter of publication %. Run outboxctl verify to find skipped events.', publication;
            membership := NULL;
        END IF;
        IF current_list <> wanted_list OR membership IS NULL THEN
            unchanged := ARRAY(SELECT slot_name FROM outbox_cdc.outbox_slot WHERE publication_name = publication
                AND membership IS NOT NULL AND NOT outbox_cdc.outbox_publication_changed(publication, compared_xid));
            -- SET TABLE would remove the other tables. Decoding sees both statements at once, at their commit.
            IF shared AND EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = existing.oid AND prrelid = outbox_table) THEN
                PERFORM set_config('outbox.allow_publication_drop', 'on', true);
                EXECUTE format('ALTER PUBLICATION %I DROP TABLE %s', publication, outbox_table);
                PERFORM set_config('outbox.allow_publication_drop', 'off', true);
            END IF;
            EXECUTE format('ALTER PUBLICATION %I %s TABLE %s %s %s', publication, CASE WHEN shared THEN 'ADD' ELSE 'SET' END,
                outbox_table, wanted_list, 'WHERE (' || row_filter || ')');
            -- A new column list omits no row, and so needs no comparison.
            UPDATE outbox_cdc.outbox_slot SET compared_xid = pg_current_xact_id()::text::bigint + 1 WHERE slot_name = ANY (unchanged);
        END IF;
    END LOOP;
END
$publication$;

-- The guard runs with the privileges of any role that drops an object, so it reads only catalogs that all roles can read.
-- The role that creates the event trigger keeps ownership: if outbox_owner could replace the function, it could run
-- arbitrary code as a superuser.
DO $guard$
DECLARE
    source constant text := $source$
DECLARE
    publication text;
    is_dropped boolean;
    slots text;
BEGIN
    -- Dropping a published column or its type with CASCADE removes the whole table from the publication. Dropping the table
    -- itself is allowed, because no event can be written afterwards.
    SELECT member.address_args[1], gone.publication INTO publication, is_dropped
    FROM pg_event_trigger_dropped_objects() member, LATERAL (
        SELECT bool_or(object_type = 'publication' AND address_names = member.address_args) AS publication,
            bool_or(object_type = 'table' AND address_names = member.address_names) AS outbox
        FROM pg_event_trigger_dropped_objects()) gone
    WHERE member.object_type = 'publication relation' AND member.address_names = ARRAY['public', 'outbox']
      AND (gone.publication OR NOT gone.outbox);
    IF NOT FOUND OR lower(current_setting('outbox.allow_publication_drop', true)) = 'on' THEN
        RETURN;
    END IF;
    -- ALTER PUBLICATION may replace the outbox's entry, and may remove it while the polling relay publishes.
    IF TG_TAG = 'ALTER PUBLICATION' AND EXISTS (
        SELECT FROM pg_class t JOIN pg_namespace n ON n.oid = t.relnamespace
        WHERE ARRAY[n.nspname::text, t.relname::text] = ARRAY['public', 'outbox']
          AND (EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = t.oid AND pubname = publication)
            OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = t.oid AND attname = 'published_at' AND NOT atthasdef)))
    THEN
        RETURN;
    END IF;
    -- Any pgoutput slot may use the publication, because clients name their publications only when they connect.
    SELECT string_agg(slot_name, ', ' ORDER BY slot_name) INTO slots
    FROM pg_replication_slots WHERE database = current_database() AND plugin = 'pgoutput';
    IF slots IS NOT NULL THEN
        RAISE EXCEPTION '% is refused: publication % publishes public.outbox, and a slot may read it: %', TG_TAG, publication, slots
            USING ERRCODE = 'object_in_use',
                  DETAIL = CASE WHEN is_dropped THEN 'It would drop the publication.'
                      WHEN TG_TAG = 'ALTER PUBLICATION' THEN 'It would remove the outbox from the publication.'
                      ELSE 'It would drop a published column, which removes the outbox from the publication.' END ||
                      ' Events written afterwards would be skipped, and restoring the publication would not deliver them.',
                  HINT = CASE WHEN is_dropped
                      THEN 'To remove the pipeline, drop the slot first. If no slot reads this publication: '
                          'SET outbox.allow_publication_drop = on.'
                      WHEN TG_TAG = 'ALTER PUBLICATION'
                      THEN 'If no slot reads this publication, or this transaction adds the outbox again before it writes an event: '
                          'SET outbox.allow_publication_drop = on.'
                      ELSE 'Apply 30_publication.sql with outbox.publish_created_at = on, drop the column, and apply the '
                          'script again as before.' END || ' See docs/how-to/recover-and-fail-over.md#after-a-dropped-publication.';
    END IF;
END
$source$;
    -- Before 0.13.0 it was beside the outbox, and only its owner can move it.
    guards constant regprocedure[] := ARRAY(SELECT oid FROM pg_proc WHERE prorettype = 'event_trigger'::regtype
        AND proname = (parse_ident('outbox_cdc.outbox_guard_publication'))[2]
        AND pronamespace IN (to_regnamespace('public'), to_regnamespace('outbox_cdc')));
BEGIN
    IF lower(current_setting('outbox.replication', true)) = 'off' THEN
        RETURN;
    END IF;
    IF EXISTS (SELECT FROM pg_event_trigger t JOIN pg_proc f ON f.oid = t.evtfoid
            WHERE f.oid = to_regproc('outbox_cdc.outbox_guard_publication') AND f.proowner = t.evtowner AND t.evtenabled = 'A'
              -- Ignore comment lines, so that an upgrade needs an administrator only if the code has changed.
              AND regexp_replace(f.prosrc, '(?n)^ *--.*\n', '', 'g') = regexp_replace(source, '(?n)^ *--.*\n', '', 'g')) THEN
        RETURN;
    END IF;
    -- Drop and recreate, because CREATE OR REPLACE would keep the owner of a function that another role created.
    IF guards <> '{}' THEN
        IF EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'outbox_guard_publication') THEN
            DROP EVENT TRIGGER outbox_guard_publication;
        END IF;
        EXECUTE 'DROP FUNCTION ' || array_to_string(guards, ', ');
    END IF;
    EXECUTE format('CREATE FUNCTION outbox_cdc.outbox_guard_publication() RETURNS event_trigger LANGUAGE plpgsql '
        'SET search_path = pg_catalog, pg_temp AS %L', source);
    CREATE EVENT TRIGGER outbox_guard_publication ON sql_drop EXECUTE FUNCTION outbox_cdc.outbox_guard_publication();
    -- Tools that load data set session_replication_role, which silences other triggers.
    ALTER EVENT TRIGGER outbox_guard_publication ENABLE ALWAYS;
-- Catch the error instead of checking rolsuper, because managed services let other administrators create event triggers.
EXCEPTION WHEN insufficient_privilege THEN
    RAISE WARNING 'event trigger outbox_guard_publication, which prevents dropping the publication of the outbox, is missing, '
        'disabled or out of date, and role % cannot create it. Ask a superuser or the service administrator to apply '
        '30_publication.sql with the same settings.', current_user
        USING DETAIL = SQLERRM;
END
$guard$;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE'))
            AND lower(current_setting('outbox.replication', true)) IS DISTINCT FROM 'off' THEN
        CALL outbox_cdc.outbox_record_script('30_publication.sql', '0.13.0', jsonb_build_object(
            'publication_name', current_setting('outbox.publication_name', true),
            'publish_created_at', current_setting('outbox.publish_created_at', true)));
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
