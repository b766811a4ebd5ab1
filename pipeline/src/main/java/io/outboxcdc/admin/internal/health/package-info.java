/** Advice that the monitor and the commands share. */
@NullMarked
package io.outboxcdc.admin.internal.health;

import org.jspecify.annotations.NullMarked;
