/** The metrics, computed from a sample. */
@NullMarked
package io.outboxcdc.health.internal.metric;

import org.jspecify.annotations.NullMarked;
