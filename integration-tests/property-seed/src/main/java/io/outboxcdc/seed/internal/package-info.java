/** Test support that makes property tests repeatable. */
@NullMarked
package io.outboxcdc.seed.internal;

import org.jspecify.annotations.NullMarked;
