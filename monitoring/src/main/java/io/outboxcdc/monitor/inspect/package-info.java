/** The routes that list and find events on request. */
@NullMarked
package io.outboxcdc.monitor.inspect;

import org.jspecify.annotations.NullMarked;
