/**
 * The PostgreSQL connector. {@code continuity}, {@code offset} and {@code acks} decide where to read. {@code delivery} and
 * {@code output} guard the way to Kafka. {@code hold} stores what dead letters need, and {@code tuning} only saves time.
 */
@NullMarked
package io.outboxcdc.router.internal.connector;

import org.jspecify.annotations.NullMarked;
