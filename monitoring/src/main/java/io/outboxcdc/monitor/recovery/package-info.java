/** Recovers lost slots. Only this package uses the login with REPLICATION, and the module {@code operations}. */
@NullMarked
package io.outboxcdc.monitor.recovery;

import org.jspecify.annotations.NullMarked;
