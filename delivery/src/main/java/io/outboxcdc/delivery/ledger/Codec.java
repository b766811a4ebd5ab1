package io.outboxcdc.delivery.ledger;

import java.nio.ByteBuffer;

/** A fixed-length binary encoding for the items in a sort file. */
interface Codec<T> {

    int bytes();

    void write(T item, ByteBuffer to);

    T read(ByteBuffer from);
}
