/** Checks of the brokers that do not depend on a pipeline. */
@NullMarked
package io.outboxcdc.operations.internal.brokers;

import org.jspecify.annotations.NullMarked;
