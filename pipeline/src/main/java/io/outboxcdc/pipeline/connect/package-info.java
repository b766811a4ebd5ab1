/** The Kafka Connect REST API, and what its states and task traces mean. */
@NullMarked
package io.outboxcdc.pipeline.connect;

import org.jspecify.annotations.NullMarked;
