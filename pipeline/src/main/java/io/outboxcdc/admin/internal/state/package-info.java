/** Facts about connectors, offsets and the audit, shared by the monitor and the commands. */
@NullMarked
package io.outboxcdc.admin.internal.state;

import org.jspecify.annotations.NullMarked;
