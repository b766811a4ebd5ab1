/** Assigns shards to instances, and publishes the events of each shard. */
@NullMarked
package io.outboxcdc.relay.shard;

import org.jspecify.annotations.NullMarked;
