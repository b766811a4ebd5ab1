/** A pipeline as its connector's configuration describes it. No I/O, and no dependency on Debezium or the router. */
@NullMarked
package io.outboxcdc.pipeline.model;

import org.jspecify.annotations.NullMarked;
