/** SMT: converts between JSON text and Connect data. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.json;

import org.jspecify.annotations.NullMarked;
