/** The metrics, computed from a sample. */
@NullMarked
package io.outboxcdc.health.metric;

import org.jspecify.annotations.NullMarked;
