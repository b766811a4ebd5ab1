-- outboxctl runs this before it first lists the rows of a recovery, with <outbox>_recovery as the stem of each name.
-- The objects belong to the outbox's owner. The connector needs no privilege on the outbox, and can read only listed rows.

CREATE TABLE :recovery (
    slot_name name  PRIMARY KEY,
    list_id   uuid  NOT NULL UNIQUE,
    outboxes  jsonb NOT NULL, -- for each outbox: its name, key and published columns, and its slot registry
    slot_lsn  pg_lsn          -- where the new slot takes over; NULL while the list is incomplete
);
COMMENT ON TABLE :recovery IS 'Slot recoveries whose events the connector has not finished publishing.';

-- The arrays have one element per event, which costs a fraction of the WAL of one row per event.
CREATE TABLE :recovery_page (
    list_id   uuid   NOT NULL REFERENCES :recovery (list_id) ON DELETE CASCADE,
    preceding bigint NOT NULL, -- the number of events on earlier pages
    targets   int[]  NOT NULL, -- indexes into outboxes
    sources   oid[]  NOT NULL, -- the table or partition that has the row
    uuids     uuid[],
    ids       text[],          -- the ids of other types
    times     timestamptz[],   -- only where the creation time is part of the key
    PRIMARY KEY (list_id, preceding)
);
COMMENT ON TABLE :recovery_page IS 'The keys of the events that a slot recovery publishes, in their order.';

-- Returns a list's outboxes, or NULL if there is no such list. A config provider can hide the connector's role from
-- outboxctl, so instead of a grant, this admits the roles that could have streamed the same rows.
CREATE FUNCTION :recovery_open(list uuid) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $open_list$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = session_user AND (rolreplication OR rolsuper)
            OR rolname = 'rds_replication' AND pg_has_role(session_user, oid, 'MEMBER')) THEN
        RAISE EXCEPTION 'role % needs REPLICATION to read a recovery list', session_user USING ERRCODE = 'insufficient_privilege';
    END IF;
    RETURN (SELECT outboxes FROM :recovery WHERE list_id = list AND slot_lsn IS NOT NULL);
END
$open_list$;

-- Returns the events that follow the published ones, with their values as pgoutput spells them. A deleted row has no fields.
CREATE FUNCTION :recovery_rows(list uuid, published bigint, max_rows int, max_bytes bigint)
RETURNS TABLE (target int, xact bigint, commit_micros bigint, fields text[])
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp
SET row_security = off SET enable_seqscan = off SET jit = off SET work_mem = '16MB' AS $list_rows$
DECLARE
    outboxes constant jsonb := :recovery_open(list);
    commit_time constant text := CASE WHEN current_setting('track_commit_timestamp')::boolean
        THEN 'pg_xact_commit_timestamp(event.xmin)' ELSE 'NULL' END;
    page record;
    lookups text;
    bytes bigint := 0;
BEGIN
    SELECT targets[low:high], sources[low:high], uuids[low:high], ids[low:high], times[low:high] INTO page
    FROM (SELECT *, published - preceding + 1 AS low, published - preceding + max_rows AS high FROM :recovery_page
          WHERE list_id = list AND preceding <= published ORDER BY preceding DESC LIMIT 1) AS stored;

    SELECT string_agg(format(
            ' UNION ALL SELECT event.xmin::text::bigint, coalesce(%s, CASE WHEN isfinite(%s) THEN %2$s END, now()), ARRAY[%s]'
            ' FROM ONLY %s AS event WHERE listed.source = %s AND event.%I = %s AND (listed.written IS NULL OR %2$s = listed.written)',
            commit_time,
            CASE WHEN outbox ->> 'time' IS NULL THEN 'NULL::timestamptz'
                WHEN outbox ->> 'time_type' = 'timestamptz' THEN format('event.%I', outbox ->> 'time')
                ELSE format('(event.%I AT TIME ZONE ''UTC'')', outbox ->> 'time') END,
            -- Unlike a cast to text, concat uses the type's output function.
            (SELECT string_agg(format('CASE num_nulls(event.%I) WHEN 0 THEN concat(event.%1$I) END', field ->> 'name'), ', ' ORDER BY n)
             FROM jsonb_array_elements(outbox -> 'columns') WITH ORDINALITY AS published_column (field, n)),
            c.oid::regclass, c.oid, outbox ->> 'id',
            CASE outbox ->> 'id_type' WHEN 'uuid' THEN 'listed.uuid' WHEN 'bytea' THEN 'decode(listed.id, ''base64'')'
                ELSE format('listed.id::pg_catalog.%I', outbox ->> 'id_type') END), '') INTO lookups
    FROM (SELECT DISTINCT * FROM unnest(page.targets, page.sources)) AS used (number, source)
    JOIN pg_class c ON c.oid = used.source AND c.relkind = 'r'
    CROSS JOIN jsonb_array_element(outboxes, used.number) AS outbox;

    FOR target, xact, commit_micros, fields IN EXECUTE format($query$
            SELECT listed.target, xact, (date_part('epoch', committed) * 1000000)::bigint, fields
            FROM unnest($1, $2, $3, $4, $5) WITH ORDINALITY AS listed (target, source, uuid, id, written, n)
            LEFT JOIN LATERAL (SELECT NULL::bigint, NULL::timestamptz, NULL::text[] WHERE false %s LIMIT 1)
                AS found (xact, committed, fields) ON true
            ORDER BY n$query$, lookups)
        USING page.targets, page.sources, page.uuids, page.ids, page.times
    LOOP
        RETURN NEXT;
        bytes := bytes + coalesce(pg_column_size(fields), 0);
        EXIT WHEN bytes >= max_bytes;
    END LOOP;
END
$list_rows$;

-- Deletes a list that Kafka has committed, which lets retention and the audit continue.
CREATE FUNCTION :recovery_end(list uuid) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $end_list$
DECLARE
    outboxes constant jsonb := :recovery_open(list);
    ended record;
    registry regclass;
BEGIN
    DELETE FROM :recovery WHERE list_id = list RETURNING slot_name, slot_lsn INTO ended;
    FOR registry IN SELECT oid FROM jsonb_array_elements(outboxes) AS outbox JOIN pg_class ON oid = (outbox ->> 'registry')::oid LOOP
        EXECUTE format('UPDATE %s SET listed_at = NULL WHERE slot_name = $1 AND registered_lsn = $2', registry)
            USING ended.slot_name, ended.slot_lsn;
    END LOOP;
END
$end_list$;

GRANT EXECUTE ON FUNCTION :recovery_open, :recovery_rows, :recovery_end TO PUBLIC;
