/** Dead letters in Kafka, and the journal in PostgreSQL that records which of them are resolved. */
@NullMarked
package io.outboxcdc.pipeline.deadletter;

import org.jspecify.annotations.NullMarked;
