/** The slot monitor, its page and the metrics, beside a running pipeline. */
@NullMarked
package io.outboxcdc.it.monitor;

import org.jspecify.annotations.NullMarked;
