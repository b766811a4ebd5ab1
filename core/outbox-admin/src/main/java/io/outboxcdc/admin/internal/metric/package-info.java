/** The metrics, computed from a sample. */
@NullMarked
package io.outboxcdc.admin.internal.metric;

import org.jspecify.annotations.NullMarked;
