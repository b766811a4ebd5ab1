/** Output that several commands share. */
@NullMarked
package io.outboxcdc.cli.report;

import org.jspecify.annotations.NullMarked;
