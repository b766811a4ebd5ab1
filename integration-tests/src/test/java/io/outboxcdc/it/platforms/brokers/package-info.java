/** PostgreSQL to RabbitMQ and NATS JetStream, through Debezium Server. */
@NullMarked
package io.outboxcdc.it.platforms.brokers;

import org.jspecify.annotations.NullMarked;
