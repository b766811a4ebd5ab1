/** Reads what the PostgreSQL catalogs say about a pipeline. */
@NullMarked
package io.outboxcdc.admin.catalog;

import org.jspecify.annotations.NullMarked;
