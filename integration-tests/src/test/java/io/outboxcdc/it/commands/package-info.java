/** The everyday commands of outboxctl, on pipelines of different shapes. */
@NullMarked
package io.outboxcdc.it.commands;

import org.jspecify.annotations.NullMarked;
