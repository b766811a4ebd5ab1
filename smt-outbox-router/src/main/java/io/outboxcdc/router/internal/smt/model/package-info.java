/** SMT: names, limits and codes that the other packages share. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.model;

import org.jspecify.annotations.NullMarked;
