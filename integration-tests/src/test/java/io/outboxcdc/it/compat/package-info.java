/** The compatibility gate: every name that a release offered is still there. */
@NullMarked
package io.outboxcdc.it.compat;

import org.jspecify.annotations.NullMarked;
