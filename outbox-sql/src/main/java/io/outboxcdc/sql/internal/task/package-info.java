/** What the connector's task and the tools must agree on. It is part of the plugin's jar, so it depends only on the JDK. */
@NullMarked
package io.outboxcdc.sql.internal.task;

import org.jspecify.annotations.NullMarked;
