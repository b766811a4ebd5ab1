/** Describes a pipeline, reads its state from PostgreSQL, Kafka Connect and Kafka, and checks it. */
@NullMarked
package io.outboxcdc.pipeline;

import org.jspecify.annotations.NullMarked;
