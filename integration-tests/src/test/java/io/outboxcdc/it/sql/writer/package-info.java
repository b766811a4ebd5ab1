/** Writing events, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.writer;

import org.jspecify.annotations.NullMarked;
