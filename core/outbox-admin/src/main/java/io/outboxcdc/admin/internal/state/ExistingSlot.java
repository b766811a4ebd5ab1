package io.outboxcdc.admin.internal.state;

/** A slot that a sample found, and its server. */
record ExistingSlot(ServerFacts server, SlotFacts slot) {}
