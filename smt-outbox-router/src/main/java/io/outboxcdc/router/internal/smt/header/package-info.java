/** SMT: parses the headers column and the trace context. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.header;

import org.jspecify.annotations.NullMarked;
