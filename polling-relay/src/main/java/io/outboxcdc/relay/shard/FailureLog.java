package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.EventRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Logs a few failed events per cause and interval, since one topic can refuse thousands. Not thread-safe. */
final class FailureLog {

    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int MAX_LOGGED = 10;

    private final Map<String, Integer> countsByCause = new HashMap<>();
    private Instant since = Instant.EPOCH;

    void failed(EventRow row, String why, boolean blocksType, Instant now) {
        if (Duration.between(since, now).abs().compareTo(INTERVAL) >= 0) {
            summarize();
            since = now;
        }
        if (countsByCause.merge(why, 1, Integer::sum) <= MAX_LOGGED) {
            LOG.warn(
                    "Event {} of aggregate type {} was not published, attempt {}; its {} is blocked: {}",
                    row.id(),
                    row.aggregate().type(),
                    row.attempts() + 1,
                    blocksType ? "aggregate type" : "aggregate",
                    why);
        }
    }

    private void summarize() {
        countsByCause.forEach((why, attempts) -> {
            if (attempts > MAX_LOGGED) {
                LOG.warn("{} more attempts failed, and their aggregates are blocked: {}", attempts - MAX_LOGGED, why);
            }
        });
        countsByCause.clear();
    }
}
