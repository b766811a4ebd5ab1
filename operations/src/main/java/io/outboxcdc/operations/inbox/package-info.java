/** Lists, retries and discards failed inbox messages. */
@NullMarked
package io.outboxcdc.operations.inbox;

import org.jspecify.annotations.NullMarked;
