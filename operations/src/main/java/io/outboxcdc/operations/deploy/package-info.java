/** Checks and deploys a connector, and confirms that it delivers. */
@NullMarked
package io.outboxcdc.operations.deploy;

import org.jspecify.annotations.NullMarked;
