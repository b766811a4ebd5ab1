/** The slot monitor, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.monitor;

import org.jspecify.annotations.NullMarked;
