/** The guard for Debezium's MySQL and MariaDB connectors. Internal: may change in any release. */
@NullMarked
package io.outboxcdc.router.internal.binlog;

import org.jspecify.annotations.NullMarked;
