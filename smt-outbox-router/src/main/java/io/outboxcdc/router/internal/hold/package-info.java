/** Only the name of a {@linkplain io.outboxcdc.router.internal.RetiredProvider retired provider}. */
@NullMarked
package io.outboxcdc.router.internal.hold;

import org.jspecify.annotations.NullMarked;
