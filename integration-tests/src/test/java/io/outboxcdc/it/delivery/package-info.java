/** The connector's task and its guards on a real worker. */
@NullMarked
package io.outboxcdc.it.delivery;

import org.jspecify.annotations.NullMarked;
