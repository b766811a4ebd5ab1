/** Reads brokers, topics and consumer groups. */
@NullMarked
package io.outboxcdc.pipeline.kafka;

import org.jspecify.annotations.NullMarked;
