/** Connector: resumes the stream exactly after the stored offset. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.connector.offset;

import org.jspecify.annotations.NullMarked;
