/** The state of consumers' inboxes. */
@NullMarked
package io.outboxcdc.admin.inbox;

import org.jspecify.annotations.NullMarked;
