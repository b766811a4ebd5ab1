package io.outboxcdc.delivery.rule;

/** Something that is known about a row. The text completes "it is absent from Kafka, and ...". */
public enum Fact {
    RECORD("its own destination has its record"),
    DEAD_LETTER("it has a dead letter that was not redriven"),
    HELD("it waits for an earlier dead letter of its aggregate"),
    DISCARDED("an operator discarded its dead letter"),
    FILTERED("a transform drops all events of its type"),
    ACCEPTED("an operator has accepted its absence"),
    EXCLUDED("the publication's row filter excludes it"),
    LOST_BY_KAFKA("Kafka has lost the records among which the audit found it"),
    FOUND_MISSING("the audit found it missing"),
    FOUND_UNVERIFIED("the audit could not verify it"),
    VERIFIED("the audit verified it"),
    PASSED("the connector delivered later commits without a gap, and Kafka has removed older records"),
    MAY_BE_DROPPED("a transform may drop or reroute it"),
    UNKNOWN_TRANSFORM("an unknown transform may have dropped or rerouted it"),
    NOT_SEARCHED("its topic cannot be searched"),
    COMPACTED("its topic may be compacted"),
    REMOVED("its topic has dropped its oldest records"),
    EXPIRED("its record has expired by its topic's retention"),
    REROUTED("the connector's transforms or filters have changed"),
    REWRITTEN("an old row was updated or reinserted, and its first delivery cannot be traced"),
    NO_TOPIC("its topic does not exist"),
    LETTERS_LOST("Kafka has lost dead letters that the audit had read"),
    ID_UNPROVEN("the only record with its id precedes a failover, and may be an earlier row's");

    private final String text;

    Fact(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
