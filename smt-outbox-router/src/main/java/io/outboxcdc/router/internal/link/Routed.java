package io.outboxcdc.router.internal.link;

import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * What the SMT has made of a change.
 *
 * @param output what Connect is to send; null to drop the change
 * @param letter for a dead letter, the rule that its task must enforce first
 */
public record Routed(Verdict verdict, @Nullable ConnectRecord<?> output, Optional<WholeCopyRule> letter) {

    public Routed(Verdict verdict, @Nullable ConnectRecord<?> output) {
        this(verdict, output, Optional.empty());
    }
}
