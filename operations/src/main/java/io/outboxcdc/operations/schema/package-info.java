/** Reads, installs and upgrades the SQL objects of a pipeline. */
@NullMarked
package io.outboxcdc.operations.schema;

import org.jspecify.annotations.NullMarked;
