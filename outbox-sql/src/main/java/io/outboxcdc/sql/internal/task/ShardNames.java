package io.outboxcdc.sql.internal.task;

/** The naming rule of {@code 30_publication.sql}: the second of four shards has the slot and publication {@code <base>_2_of_4}. */
public final class ShardNames {

    /** A regular expression for both Java and PostgreSQL. */
    public static final String SUFFIX = "_[0-9]+_of_[0-9]+";

    private ShardNames() {}

    /** The name without its shard suffix, if it has one. */
    public static String base(String name) {
        return name.replaceFirst(SUFFIX + "$", "");
    }

    /** {@link #base} of an SQL expression. */
    public static String baseSql(String name) {
        return "regexp_replace(" + name + ", '" + SUFFIX + "$', '')";
    }

    /** SQL for the shard's number, counted from 1, or NULL without a suffix. */
    public static String numberSql(String name) {
        return "substring(" + name + " FROM '_([0-9]+)_of_[0-9]+$')::int";
    }

    /** SQL for the number of shards, or NULL without a suffix. */
    public static String countSql(String name) {
        return "substring(" + name + " FROM '_[0-9]+_of_([0-9]+)$')::int";
    }
}
