/** Owns the supporting tables of an outbox: their names, what exists, and who may use it. */
@NullMarked
package io.outboxcdc.sql.internal.task.store;

import org.jspecify.annotations.NullMarked;
