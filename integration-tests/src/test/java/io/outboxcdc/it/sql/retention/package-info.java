/** Retention and partitions, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.retention;

import org.jspecify.annotations.NullMarked;
