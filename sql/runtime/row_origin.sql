-- outboxctl runs this before it first reinserts a row, with <outbox>_origin as the name.
CREATE TABLE :table (
    row_key uuid PRIMARY KEY, first_xact xid, written timestamptz, nth bigint, first_place tid,
    moved_at timestamptz NOT NULL DEFAULT clock_timestamp(), checked_at timestamptz NOT NULL DEFAULT now());
COMMENT ON TABLE :table IS 'The original order of replayed, redriven and recovered rows. Written and pruned by outboxctl.';
