package io.outboxcdc.delivery.rule;

/** What became of a row that its slot has confirmed. */
public enum Outcome {
    /** Kafka has or had its record or dead letter. The row expires. */
    DELIVERED,
    /** It is absent on purpose. */
    WITHHELD,
    /** A standing property of the set-up hides the answer. The row expires, because that will not change. */
    NOT_AUDITABLE,
    /** It is absent, and a one-off change may explain that. The row is kept until it is delivered or accepted. */
    UNVERIFIED,
    /** It is absent without an explanation, or Kafka has lost it. The row is kept, and the monitor pages. */
    MISSING
}
