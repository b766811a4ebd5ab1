/**
 * Reads what the PostgreSQL catalogs say about a pipeline.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.catalog;

import org.jspecify.annotations.NullMarked;
