/** The comparison of the outbox with Kafka. */
@NullMarked
package io.outboxcdc.it.verify;

import org.jspecify.annotations.NullMarked;
