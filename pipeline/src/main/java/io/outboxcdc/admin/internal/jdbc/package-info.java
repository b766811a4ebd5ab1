/** Connections, statements and advisory locks. */
@NullMarked
package io.outboxcdc.admin.internal.jdbc;

import org.jspecify.annotations.NullMarked;
