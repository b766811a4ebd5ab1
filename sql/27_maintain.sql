-- 27  All maintenance in one call, for pg_cron or similar. PostgreSQL 14 to 18. May be applied again at any time.
--
--   CALL outbox_cdc.outbox_maintain()
--
-- creates upcoming partitions, deletes expired rows of a plain outbox, seals at most one partition, and drops those
-- that no slot needs. Each step commits, so call it outside a transaction. It removes only the rows that
-- the audit has compared with Kafka, unless outbox_upkeep.require_audit is false.
--
-- Detaching a partition needs a lock that blocks writers. The procedure waits at most lock_timeout_ms for it, and tries
-- ten times with backoff. If it never gets the lock, run outboxctl maintain, which detaches concurrently.
--
-- Run as: a member of outbox_owner. Settings: none; see outbox_upkeep.

-- Use a safe search_path and restore the caller's at the end. Inside a transaction, both changes are local to it.
DO $$ BEGIN PERFORM set_config('outbox_script.path', current_setting('search_path'), false), set_config('outbox_script.local', 'on', true); END $$;
DO $$ BEGIN PERFORM set_config('search_path', 'pg_catalog, pg_temp', current_setting('outbox_script.local') = 'on'); END $$;

CREATE OR REPLACE PROCEDURE outbox_cdc.outbox_maintain()
LANGUAGE plpgsql AS $maintain$
DECLARE
    attempts constant int := 10;
    batches constant int := 200;
    step text := 'make';
    attempt int := 1;
    batch int := 0;
    again boolean;
    candidate name;
    unaudited text;
BEGIN
    BEGIN
        PERFORM outbox_cdc.outbox_upkeep_begins();
    EXCEPTION WHEN lock_not_available THEN
        RAISE NOTICE '%', SQLERRM;
        RETURN;
    END;
    WHILE step IS NOT NULL LOOP
        BEGIN
            again := false;
            CASE step
                WHEN 'make' THEN
                    again := EXISTS (SELECT FROM outbox_cdc.outbox_make_partitions());
                WHEN 'delete' THEN
                    batch := batch + 1;
                    again := batch < batches AND (SELECT deleted FROM outbox_cdc.outbox_delete_old())
                        > (SELECT batch_rows / 2 FROM outbox_cdc.outbox_upkeep); -- half, because a full batch deletes fewer rows if large ones are kept
                WHEN 'close' THEN
                    candidate := (SELECT closed FROM outbox_cdc.outbox_close_partition());
                WHEN 'detach' THEN
                    IF candidate IS NOT NULL THEN
                        PERFORM outbox_cdc.outbox_detach_partition(candidate);
                    END IF;
                WHEN 'drop' THEN
                    PERFORM outbox_cdc.outbox_drop_partitions();
            END CASE;
            attempt := 1;
        EXCEPTION WHEN lock_not_available THEN
            IF step = 'detach' AND attempt = attempts THEN
                PERFORM outbox_cdc.outbox_note_kept(candidate, 'not sealed: ' || SQLERRM);
            END IF;
            again := attempt < attempts;
            attempt := attempt % attempts + 1;
        END;
        -- Release the locks before sleeping.
        COMMIT;
        IF attempt > 1 THEN
            -- Use exact argument types, so that a user's function with the same name cannot take precedence.
            PERFORM pg_sleep(attempt::float8 / 10::float8);
        END IF;
        IF NOT again THEN
            step := CASE step WHEN 'make' THEN 'delete' WHEN 'delete' THEN 'close' WHEN 'close' THEN 'detach'
                WHEN 'detach' THEN 'drop' END;
        END IF;
    END LOOP;
    unaudited := (SELECT pg_catalog.concat_ws('. ', cause, fix) FROM outbox_cdc.outbox_lacks_audit());
    IF unaudited IS NOT NULL THEN
        RAISE WARNING 'expired rows are kept, because %', unaudited;
    END IF;
END
$maintain$;

CALL outbox_cdc.outbox_adopt('{}', ARRAY['outbox_cdc.outbox_maintain()']);
REVOKE ALL ON PROCEDURE outbox_cdc.outbox_maintain() FROM PUBLIC;

-- Record the version last, so that an interrupted script does not count as applied.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('outbox_cdc.outbox_record_script')
            AND proowner = to_regrole('outbox_owner') AND has_function_privilege(oid, 'EXECUTE')) THEN
        CALL outbox_cdc.outbox_record_script('27_maintain.sql', '0.13.0');
    END IF;
END $$;

DO $$ BEGIN PERFORM set_config('search_path', current_setting('outbox_script.path'), current_setting('outbox_script.local') = 'on'); END $$;
