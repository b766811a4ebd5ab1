/** The polling relay's SQL, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.relay;

import org.jspecify.annotations.NullMarked;
