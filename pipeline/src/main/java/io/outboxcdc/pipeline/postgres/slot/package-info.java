/** Replication slots: their positions, their registry, and what they cost their server. */
@NullMarked
package io.outboxcdc.pipeline.postgres.slot;

import org.jspecify.annotations.NullMarked;
