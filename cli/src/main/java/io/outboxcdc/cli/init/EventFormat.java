package io.outboxcdc.cli.init;

import java.util.Locale;

/** What consumers receive. */
enum EventFormat {
    JSON,
    BYTES,
    CLOUDEVENTS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
