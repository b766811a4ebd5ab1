package io.outboxcdc.router.internal.smt.header;

import org.apache.kafka.connect.data.Schema;

/** A header from a row's headers column. */
public record EventHeader(String name, String text) {

    /** The schema of every text that the router writes itself. */
    public static final Schema TEXT = Schema.STRING_SCHEMA;
}
