package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.RetiredProvider;

/** The provider that the jars of 0.3.0 and 0.4.0 list. */
public final class StockTaskLink extends RetiredProvider {}
