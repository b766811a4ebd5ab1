package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a server knows about the origin of its WAL.
 *
 * @param forks for each ancestor of the current timeline, the LSN at which it ended; empty if the server does not say
 * @param end the end of the flushed WAL
 */
public record ServerHistory(String systemId, long timeline, Map<Long, Long> forks, long end) {

    private static final Pattern FORK = Pattern.compile("(?m)^(\\d+)\\s+(\\p{XDigit}+/\\p{XDigit}+)");

    /** Needs a replication connection. */
    public static ServerHistory read(Connection replication) throws SQLException {
        return Jdbc.first(
                        replication,
                        "IDENTIFY_SYSTEM",
                        row -> new ServerHistory(
                                row.getString("systemid"),
                                row.getLong("timeline"),
                                forks(replication, row.getLong("timeline")),
                                Lsn.parse(row.getString("xlogpos")).position()))
                .orElseThrow();
    }

    /** Where the server left an earlier timeline; empty if it did not, or that is unknown. */
    public Optional<Long> fork(long earlier) {
        return Optional.ofNullable(forks.get(earlier));
    }

    /** Managed services refuse the command, and a restored server can lack its history file. */
    private static Map<Long, Long> forks(Connection replication, long timeline) throws SQLException {
        if (timeline == 1) {
            return Map.of();
        }
        String file = Jdbc.ifAllowed(replication, "TIMELINE_HISTORY " + timeline, row -> row.getString("content"))
                .orElse("");
        return FORK.matcher(file)
                .results()
                .collect(Collectors.toMap(
                        line -> Long.parseLong(line.group(1)),
                        line -> Lsn.parse(line.group(2)).position(),
                        Math::min));
    }
}
