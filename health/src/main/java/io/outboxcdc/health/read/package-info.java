/** Readers of PostgreSQL, Kafka Connect and Kafka. Each owns its connection, and returns failures as values. */
@NullMarked
package io.outboxcdc.health.read;

import org.jspecify.annotations.NullMarked;
