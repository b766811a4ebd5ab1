/** The outbox tables of a pipeline, with the router's column mapping applied. */
@NullMarked
package io.outboxcdc.cli.tables;

import org.jspecify.annotations.NullMarked;
