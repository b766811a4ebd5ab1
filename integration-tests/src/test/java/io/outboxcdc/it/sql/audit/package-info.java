/** The delivery audit, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.audit;

import org.jspecify.annotations.NullMarked;
