/** The connector's use of the database, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.connector;

import org.jspecify.annotations.NullMarked;
