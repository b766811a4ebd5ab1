/** Connector: what a connector's configuration says about its routers. */
@NullMarked
package io.outboxcdc.router.internal.connector.routers;

import org.jspecify.annotations.NullMarked;
