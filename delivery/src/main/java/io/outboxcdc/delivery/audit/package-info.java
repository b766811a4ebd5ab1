/** The monitor's continuous comparison of new rows with new records. It must load without Debezium and Connect. */
@NullMarked
package io.outboxcdc.delivery.audit;

import org.jspecify.annotations.NullMarked;
