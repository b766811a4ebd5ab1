/** Shards, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.shards;

import org.jspecify.annotations.NullMarked;
