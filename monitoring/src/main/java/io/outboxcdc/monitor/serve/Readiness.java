package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.sample.HealthSample;

import java.util.ArrayList;
import java.util.List;

/**
 * Whether every configured database and Connect cluster answered in the last two samples.
 *
 * @param last what did not answer in the last sample
 * @param before what did not answer in the one before
 */
public record Readiness(List<String> last, List<String> before) {

    private static final String NO_SAMPLE = "no sample was taken yet";

    static final Readiness NONE = new Readiness(List.of(NO_SAMPLE), List.of(NO_SAMPLE));

    Readiness next(HealthSample healthSample) {
        List<String> silent = new ArrayList<>();
        for (HealthSample.DatabaseStatus database : healthSample.databases()) {
            database.reading().reason().ifPresent(why -> silent.add("database " + database.name() + ": " + why));
        }
        for (HealthSample.ClusterStatus cluster : healthSample.clusters()) {
            cluster.reading().reason().ifPresent(why -> silent.add("Connect cluster " + cluster.name() + ": " + why));
        }
        return new Readiness(List.copyOf(silent), last);
    }

    /** Empty text if the monitor is ready. */
    String problems() {
        return String.join("\n", last.isEmpty() ? before : last);
    }
}
