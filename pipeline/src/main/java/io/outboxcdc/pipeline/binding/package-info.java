/** Decides which connectors read a database, and whether an address belongs to another environment. */
@NullMarked
package io.outboxcdc.pipeline.binding;

import org.jspecify.annotations.NullMarked;
