/** Test support for applications that use the starter. It needs PostgreSQL, but no replication slot and no Kafka. */
@NullMarked
package io.outboxcdc.spring.test;

import org.jspecify.annotations.NullMarked;
