/** SMT: validates the options, alone and together, and parses them. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.smt.validate;

import org.jspecify.annotations.NullMarked;
