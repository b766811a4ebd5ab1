/** Samples all sources, and keeps their history. */
@NullMarked
package io.outboxcdc.health.internal.sample;

import org.jspecify.annotations.NullMarked;
