/** SMT: counts what the router does and exposes the counts as worker metrics. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.metrics;

import org.jspecify.annotations.NullMarked;
