/** What a row becomes in Kafka: topic, key, headers and value, or a dead letter. */
@NullMarked
package io.outboxcdc.it.routing;

import org.jspecify.annotations.NullMarked;
