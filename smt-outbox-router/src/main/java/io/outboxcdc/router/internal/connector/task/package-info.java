/** Connector: joins the other parts into a task, and links the SMT to it. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.connector.task;

import org.jspecify.annotations.NullMarked;
