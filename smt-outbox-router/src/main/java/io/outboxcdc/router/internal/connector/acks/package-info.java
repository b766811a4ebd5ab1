/**
 * Part of the connector: notices when Kafka loses records that it has acknowledged, as after a restored disk or an unclean election.
 * The stored offset cannot show that, because it is on another partition.
 */
@NullMarked
package io.outboxcdc.router.internal.connector.acks;

import org.jspecify.annotations.NullMarked;
