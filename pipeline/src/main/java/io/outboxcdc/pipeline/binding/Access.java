package io.outboxcdc.pipeline.binding;

/** What a command or service does with a connector: {@link Standing} says whether it may. */
public enum Access {
    READ,
    /** Changes the connector, or changes data or a slot according to its configuration. */
    CHANGE,
    UNATTENDED
}
