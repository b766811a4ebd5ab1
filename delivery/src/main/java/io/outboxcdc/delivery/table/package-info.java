/** The outbox tables of a pipeline, with the router's column mapping applied. */
@NullMarked
package io.outboxcdc.delivery.table;

import org.jspecify.annotations.NullMarked;
