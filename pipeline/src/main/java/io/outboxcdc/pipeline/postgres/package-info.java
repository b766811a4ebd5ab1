/** Connections, statements and advisory locks. */
@NullMarked
package io.outboxcdc.pipeline.postgres;

import org.jspecify.annotations.NullMarked;
