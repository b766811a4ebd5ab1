package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.RetiredProvider;

/** The provider that the jars of 0.5.0 to 0.7.0 list. */
public final class StockTaskLink extends RetiredProvider {}
