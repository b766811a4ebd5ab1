/** Samples all sources, and keeps their history. */
@NullMarked
package io.outboxcdc.health.sample;

import org.jspecify.annotations.NullMarked;
