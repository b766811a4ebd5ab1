/**
 * Benchmarks our router against Debezium's. It may depend on the router, a worker's libraries and JMH. Only the command line
 * may depend on it.
 */
@NullMarked
package io.outboxcdc.bench.router;

import org.jspecify.annotations.NullMarked;
