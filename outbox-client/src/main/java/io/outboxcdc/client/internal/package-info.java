/** Shared by this project's libraries. Not API. */
@NullMarked
package io.outboxcdc.client.internal;

import org.jspecify.annotations.NullMarked;
