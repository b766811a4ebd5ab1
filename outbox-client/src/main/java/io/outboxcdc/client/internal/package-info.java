/** Shared by the client's packages, and not part of its API. Needs only the JDK. */
@NullMarked
package io.outboxcdc.client.internal;

import org.jspecify.annotations.NullMarked;
