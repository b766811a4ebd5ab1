/** Reads the outbox and its supporting tables: retention, holds, the audit and inboxes. */
@NullMarked
package io.outboxcdc.pipeline.postgres.table;

import org.jspecify.annotations.NullMarked;
