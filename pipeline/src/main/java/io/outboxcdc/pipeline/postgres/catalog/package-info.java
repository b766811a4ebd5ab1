/** Reads what the PostgreSQL catalogs say about a pipeline. */
@NullMarked
package io.outboxcdc.pipeline.postgres.catalog;

import org.jspecify.annotations.NullMarked;
