/**
 * The implementation of the plugin. Internal: may change in any release.
 *
 * <ul>
 *   <li><b>The SMT</b> is {@code model}; {@code config}; {@code json}, {@code header} and {@code topic}; {@code decode}; {@code route}
 *       and {@code metrics}; {@code validate}. Each layer depends only on earlier ones, and none on the connector.
 *   <li><b>The connector</b> is {@code continuity}, {@code offset} and {@code acks}, which decide where to read; {@code delivery} and
 *       {@code output}, which guard the way to Kafka; {@code hold}; and {@code tuning}.
 * </ul>
 *
 * <p>Connect gives a transform no access to its task, but runs both on one thread. The task therefore binds three objects to that
 * thread for the router: {@code EventGate}, {@code Output} and {@code TopicCatalog}. Each has a default for other connector classes.
 */
@NullMarked
package io.outboxcdc.router.internal;

import org.jspecify.annotations.NullMarked;
