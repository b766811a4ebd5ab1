/** Connector: keeps the task's commits safe and turns silent stalls into failures. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.connector.delivery;

import org.jspecify.annotations.NullMarked;
