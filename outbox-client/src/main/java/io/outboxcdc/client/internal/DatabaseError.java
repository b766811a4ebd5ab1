package io.outboxcdc.client.internal;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of error outside a handler. All are retried, but they need different remedies. */
public enum DatabaseError {
    OUTAGE("the database is unavailable"),
    POOL_EXHAUSTED("INBOX_POOL_EXHAUSTED: the connection pool has no free connection"),
    OTHER("an inbox operation failed");

    private static final int MAX_CAUSES = 100;

    /** The SQLSTATEs of connection errors, refused logins, exhausted server resources, shutdowns and I/O errors. */
    private static final Pattern OUTAGE_STATES = Pattern.compile("(08|28|53|57P|58).*");

    private final String description;

    DatabaseError(String description) {
        this.description = description;
    }

    public static DatabaseError of(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        if (causes.stream()
                .anyMatch(cause -> cause instanceof SQLException sql
                        && OUTAGE_STATES
                                .matcher(String.valueOf(sql.getSQLState()))
                                .matches())) {
            return OUTAGE;
        }
        // HikariCP's timeout has a cause only if connecting has failed.
        return causes.getLast() instanceof SQLTransientConnectionException ? POOL_EXHAUSTED : OTHER;
    }

    public String description() {
        return description;
    }
}
