/** The tools' connections and checks, tested on PostgreSQL without Kafka. */
@NullMarked
package io.outboxcdc.it.sql.checks;

import org.jspecify.annotations.NullMarked;
