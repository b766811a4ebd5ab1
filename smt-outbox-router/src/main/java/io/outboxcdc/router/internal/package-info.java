/**
 * The implementation of the plugin. Internal: may change in any release.
 *
 * <p>Each layer depends only on earlier ones: model; config; json, header and topic; decode; route; validate.
 */
@NullMarked
package io.outboxcdc.router.internal;

import org.jspecify.annotations.NullMarked;
