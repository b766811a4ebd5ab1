package io.outboxcdc.sql.internal.task;

/** The end of the last WAL record, which a slot can reach on an idle server. */
public final class WalEnd {
    /**
     * SQL for that position on a primary. At the start of a page, as after a WAL switch, the insert position is already past the
     * page's header, which has 24 bytes, or 40 in a segment's first page.
     */
    public static final String SQL = """
            (SELECT lsn - CASE WHEN mod(lsn - '0/0', pg_size_bytes(current_setting('wal_segment_size'))) = 40 THEN 40
                               WHEN mod(lsn - '0/0', current_setting('wal_block_size')::int) = 24 THEN 24
                               ELSE 0 END
             FROM pg_current_wal_insert_lsn() AS lsn)""";

    /** The same for a comparison with logical slots, and 0/0 on a server that cannot have one. Aurora then refuses the position. */
    public static final String FOR_SLOTS = """
            CASE WHEN current_setting('wal_level') = 'logical' OR EXISTS (SELECT FROM pg_replication_slots WHERE plugin <> '')
                THEN %s ELSE '0/0' END""".formatted(SQL);

    private WalEnd() {}
}
