package io.outboxcdc.pipeline.connect.reader;

import java.util.Map;
import java.util.Set;

/** Keeps a monitor from taking another team's connector for the one that it expects under the same name. */
public interface Admission {

    /** For connectors that the user has named. */
    Admission ALL = new Admission() {
        @Override
        public boolean admits(String connector) {
            return true;
        }

        @Override
        public Map<String, ConnectorFacts> filter(Map<String, ConnectorFacts> deployed, Set<String> expected) {
            return deployed;
        }
    };

    /** False if the connector counts as not deployed. */
    boolean admits(String connector);

    /** What a sample may use of a cluster's connectors. {@code expected} are those that the monitored slots name. */
    Map<String, ConnectorFacts> filter(Map<String, ConnectorFacts> deployed, Set<String> expected);
}
