/** The relay's database access: leases, reading and marking rows, retention and notifications. */
@NullMarked
package io.outboxcdc.relay.database;

import org.jspecify.annotations.NullMarked;
