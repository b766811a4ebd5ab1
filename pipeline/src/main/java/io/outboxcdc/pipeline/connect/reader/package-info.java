/** Reads the connectors of a Connect cluster, and caches their offsets. */
@NullMarked
package io.outboxcdc.pipeline.connect.reader;

import org.jspecify.annotations.NullMarked;
