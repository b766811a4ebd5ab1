package io.outboxcdc.monitor.discovery;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.util.List;

/**
 * Decides which samples are followed by a search, which opens a connection and reads the catalog. A changed candidate always is.
 * While a claim is open, its evidence usually comes with the next offset flush, and otherwise rarely. Not thread-safe.
 */
final class SearchPace {

    private static final int QUICK_SAMPLES = 30;
    private static final int SLOW_EVERY = 12;

    private List<List<Object>> searched = List.of();
    private boolean conclusive;
    private long samples;

    /** Call this once for each sample. */
    boolean isDue(List<ConnectorFacts> candidates) {
        if (!essentials(candidates).equals(searched)) {
            samples = 0;
            return true;
        }
        return !conclusive && (++samples <= QUICK_SAMPLES || samples % SLOW_EVERY == 0);
    }

    /** {@code conclusive} is whether only a changed candidate can change the outcome. */
    void searched(List<ConnectorFacts> candidates, boolean conclusive) {
        searched = essentials(candidates);
        this.conclusive = conclusive;
    }

    private static List<List<Object>> essentials(List<ConnectorFacts> candidates) {
        return candidates.stream()
                .map(connector -> List.<Object>of(
                        connector.name(),
                        connector.config(),
                        connector.reported().taskRuns()))
                .toList();
    }
}
