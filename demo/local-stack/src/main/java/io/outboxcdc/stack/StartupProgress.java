package io.outboxcdc.stack;

import java.time.Duration;

/** Receives startup progress. Components start in parallel, so calls come from several threads, but never concurrently. */
public interface StartupProgress {

    /** Ignores all progress. */
    StartupProgress SILENT = new StartupProgress() {
        @Override
        public void starting(String part) {}

        @Override
        public void ready(String part, Duration took) {}
    };

    /** Called when a component, such as {@code Kafka}, begins to start. */
    void starting(String part);

    /** Called when the component is ready. */
    void ready(String part, Duration took);
}
