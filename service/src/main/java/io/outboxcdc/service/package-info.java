/**
 * Configuration, startup and HTTP support shared by the programs.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use the JDK's {@code Properties} and {@code HttpServer}.
 */
@NullMarked
package io.outboxcdc.service;

import org.jspecify.annotations.NullMarked;
