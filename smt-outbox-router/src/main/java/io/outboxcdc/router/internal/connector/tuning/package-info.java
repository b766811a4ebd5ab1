/** Connector: removes per-event bookkeeping from Debezium and Connect. Nothing here changes a record or an offset. */
@NullMarked
package io.outboxcdc.router.internal.connector.tuning;

import org.jspecify.annotations.NullMarked;
