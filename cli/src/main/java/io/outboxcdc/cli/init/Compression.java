package io.outboxcdc.cli.init;

import java.util.Locale;

/** The values of the producer's {@code compression.type}. */
enum Compression {
    NONE,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
