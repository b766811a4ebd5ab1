/** Sums up a sample by pipeline stage, for the page and {@code outboxctl status}. */
@NullMarked
package io.outboxcdc.health.verdict;

import org.jspecify.annotations.NullMarked;
