/**
 * Configuration, startup and HTTP support shared by the programs.
 *
 * @deprecated meant for this project's programs only; use the JDK's {@code Properties} and {@code HttpServer}
 */
@NullMarked
package io.outboxcdc.service;

import org.jspecify.annotations.NullMarked;
