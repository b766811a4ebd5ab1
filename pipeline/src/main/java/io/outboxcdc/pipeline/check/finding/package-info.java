/** What a check reports, and the advice that the monitor and the commands share. */
@NullMarked
package io.outboxcdc.pipeline.check.finding;

import org.jspecify.annotations.NullMarked;
