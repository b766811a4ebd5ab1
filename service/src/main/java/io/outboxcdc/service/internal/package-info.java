/** The flags of the monitor and the relay. Not an API: it can change in any release. */
@NullMarked
package io.outboxcdc.service.internal;

import org.jspecify.annotations.NullMarked;
