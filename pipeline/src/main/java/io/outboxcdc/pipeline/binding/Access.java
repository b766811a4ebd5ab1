package io.outboxcdc.pipeline.binding;

/** What a command or service does with a connector: its column in the table of {@link Certainty}. */
public enum Access {
    READ,
    /** Changes the connector, or changes data or a slot according to its configuration. */
    CHANGE,
    UNATTENDED
}
