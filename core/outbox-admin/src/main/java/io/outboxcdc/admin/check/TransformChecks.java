package io.outboxcdc.admin.check;

import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TransformChain;

/** What the other transforms do to heartbeats and dead letters. */
final class TransformChecks {

    private static final String EXEMPT =
            "Exempt them from it with a negated HasHeaderKey predicate on outbox.error.reason";

    private TransformChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        TransformChain chain = pipeline.chain();
        chain.heartbeatFilter()
                .ifPresent(alias -> out.errorIf(
                        !facts.isDeployedWith(
                                deployed -> deployed.chain().heartbeatFilter().isPresent()),
                        "HEARTBEAT_DROPPED",
                        "transform " + alias
                                + " drops the heartbeats, and Connect stores no offset for a dropped record: an idle outbox retains all WAL",
                        "Remove the transform, or exempt the heartbeat topic with transforms." + alias
                                + ".predicate."));
        for (String topic : chain.sharedTopics()) {
            out.errorIf(
                    !facts.isDeployedWith(
                            deployed -> deployed.chain().sharedTopics().contains(topic)),
                    "DEAD_LETTERS_AMONG_EVENTS",
                    "a transform sends dead letters to the event topic " + topic
                            + ": consumers receive them, and they cannot be counted or redriven",
                    EXEMPT + ".");
        }
        if (chain.sharedTopics().isEmpty()) {
            facts.kafka()
                    .flatMap(kafka -> chain.deadLetterDoubt(kafka.topicNames()))
                    .ifPresent(doubt -> out.warn(
                            "DEAD_LETTER_TOPIC_UNKNOWN",
                            doubt + ": status and the monitor cannot count dead letters",
                            doubt.startsWith("transform") ? EXEMPT + "." : "Spell the value out."));
        }
    }
}
