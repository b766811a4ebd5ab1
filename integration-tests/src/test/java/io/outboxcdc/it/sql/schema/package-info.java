/** Installing, upgrading and removing the SQL objects, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.schema;

import org.jspecify.annotations.NullMarked;
