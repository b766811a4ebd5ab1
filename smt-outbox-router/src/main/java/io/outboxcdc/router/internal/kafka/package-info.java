/** Requests to the brokers, and the batching of writes, which the connector and the relay share. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.kafka;

import org.jspecify.annotations.NullMarked;
