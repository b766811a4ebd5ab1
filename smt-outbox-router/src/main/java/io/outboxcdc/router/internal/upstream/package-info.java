/**
 * Every member of Kafka Connect, Debezium and the JDBC driver that the plugin uses although it is not API. No other package overrides
 * access checks. Callers must cope with a member's absence. Internal: may change in any release.
 */
@NullMarked
package io.outboxcdc.router.internal.upstream;

import org.jspecify.annotations.NullMarked;
