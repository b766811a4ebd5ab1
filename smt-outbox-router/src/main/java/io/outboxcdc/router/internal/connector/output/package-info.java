/** Connector: applies the transforms and converters that follow the router, so that an event which they reject becomes a dead letter. */
@NullMarked
package io.outboxcdc.router.internal.connector.output;

import org.jspecify.annotations.NullMarked;
