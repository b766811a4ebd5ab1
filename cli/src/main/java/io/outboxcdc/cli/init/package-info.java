/** The init command: generates a pipeline's files from the shipped ones. */
@NullMarked
package io.outboxcdc.cli.init;

import org.jspecify.annotations.NullMarked;
