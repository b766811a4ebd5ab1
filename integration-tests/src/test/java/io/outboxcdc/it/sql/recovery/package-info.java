/** Slot operations, recoveries and replays, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.recovery;

import org.jspecify.annotations.NullMarked;
