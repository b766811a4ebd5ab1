/** The meaning of Connect's status, for the monitor, the commands and the REST client. */
@NullMarked
package io.outboxcdc.admin.internal.connect;

import org.jspecify.annotations.NullMarked;
