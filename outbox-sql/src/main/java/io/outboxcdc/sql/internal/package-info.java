/** Shared by the client library and the programs, which have only this module in common. Not part of the API. */
@NullMarked
package io.outboxcdc.sql.internal;

import org.jspecify.annotations.NullMarked;
