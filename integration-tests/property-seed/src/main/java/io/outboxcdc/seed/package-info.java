/** Test support that makes property tests repeatable. */
@NullMarked
package io.outboxcdc.seed;

import org.jspecify.annotations.NullMarked;
