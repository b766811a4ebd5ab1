package io.outboxcdc.health.state;

/** Replaces advice that needs Kafka or Connect. */
public final class DebeziumServerAdvice {

    public static final String RECOVER = "Follow docs/how-to/use-rabbitmq-or-nats.md#recover-a-slot.";
    public static final String REDRIVE = "Follow docs/how-to/use-rabbitmq-or-nats.md#redrive-a-dead-letter.";

    private DebeziumServerAdvice() {}

    static StateFinding adapt(StateFinding finding, Observation sample) {
        String check = "Check the broker, and that Debezium Server is running; then read its log.";
        return switch (finding.state()) {
            case MISSING, LOST, OFFSET_GAP ->
                finding.with(Steps.of(sample.serverChange().isPresent() ? finding.next() + " " + RECOVER : RECOVER));
            case INACTIVE, STALLED_DOWNSTREAM, BACKPRESSURE ->
                sample.beingDecoded() ? finding : finding.with(Steps.of(check));
            case PUBLICATION_BROKEN ->
                finding.with(Steps.of("Stop Debezium Server. "
                        + sample.publication().map(PublicationFacts::fixes).orElse("") + " " + RECOVER));
            default -> finding;
        };
    }
}
