/** What the project's tests share with the local stack. Not an API. */
@NullMarked
package io.outboxcdc.stack.internal;

import org.jspecify.annotations.NullMarked;
