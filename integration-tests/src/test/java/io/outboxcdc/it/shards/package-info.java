/** Pipelines with several slots on one outbox. */
@NullMarked
package io.outboxcdc.it.shards;

import org.jspecify.annotations.NullMarked;
