/** The inbox, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.inbox;

import org.jspecify.annotations.NullMarked;
