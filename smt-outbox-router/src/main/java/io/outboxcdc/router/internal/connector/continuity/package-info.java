/** Connector: establishes, before the task reads, that no event lies between its offset and its slot. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.connector.continuity;

import org.jspecify.annotations.NullMarked;
