package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.TransformChain;

import java.util.Map;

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
        rejectedHeartbeats(pipeline, facts, out);
        for (String topic : chain.sharedTopics()) {
            out.errorIf(
                    !facts.isDeployedWith(
                            deployed -> deployed.chain().sharedTopics().contains(topic)),
                    "DEAD_LETTERS_AMONG_EVENTS",
                    "a transform sends dead letters to the event topic " + topic
                            + ": consumers receive them, and they cannot be counted or redriven",
                    "Apply it only to events, with a TopicNameMatches predicate on the router's event topics."
                            + " That also keeps heartbeats out.");
        }
        if (chain.sharedTopics().isEmpty()) {
            facts.kafka()
                    .flatMap(kafka -> chain.deadLetterDoubt(kafka.topicNames()))
                    .ifPresent(doubt -> out.warn(
                            "DEAD_LETTER_TOPIC_UNKNOWN",
                            doubt + ": status and the monitor cannot count dead letters",
                            chain.referencedDeadLetterTopic().isPresent() ? "Spell the value out." : EXEMPT + "."));
        }
    }

    /** A mere doubt is reported only for an update that first exposes the transform to heartbeats. */
    private static void rejectedHeartbeats(Pipeline pipeline, Facts facts, Findings out) {
        rejections(pipeline).forEach((alias, certain) -> {
            boolean established = facts.isDeployedWith(
                    deployed -> certain.equals(rejections(deployed).get(alias)));
            if (certain || (facts.deployed().isPresent() && !established)) {
                out.errorIf(
                        certain && !established,
                        "HEARTBEAT_REJECTED",
                        "transform " + alias + (certain ? " fails" : " may fail")
                                + " on a heartbeat, which stops the task",
                        "Exempt the heartbeat topic with transforms." + alias
                                + ".predicate: docs/how-to/switch-from-the-stock-router.md#exempt-heartbeats-from-a-transform");
            }
        });
    }

    private static Map<String, Boolean> rejections(Pipeline pipeline) {
        return pipeline.sendsHeartbeats() ? pipeline.chain().heartbeatRejections() : Map.of();
    }
}
