package io.outboxcdc.cli.report;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.operations.replay.Arrivals;
import io.outboxcdc.operations.replay.OtherSlots;

import java.util.List;
import java.util.Optional;

/** What a replay or redrive says about its effects beforehand, and about delivery afterwards. */
public record DeliveryReport(CommandOutput output) {
    /** Warns about compacted topics. {@code topics} is an empty optional if the cleanup policy is unknown. */
    public void compaction(Optional<List<String>> topics) {
        topics.ifPresent(names -> output.put("compacted_topics", names));
        if (!topics.equals(Optional.of(List.<String>of()))) {
            output.say(
                    topics.map(names -> "warning: " + String.join(", ", names) + " is compacted, so")
                                    .orElse("If a topic is compacted,")
                            + " an old event becomes its key's last value, unless the aggregate's later events are replayed too.");
        }
    }

    public void otherSlots(List<String> slots, boolean marked) {
        output.put("other_slots", slots);
        if (!slots.isEmpty()) {
            output.say(OtherSlots.warning(slots, marked));
        }
    }

    /** Reports what became of the reinserted events, and returns whether any became a dead letter. */
    public boolean arrived(long reinserted, Optional<Arrivals.Counts> counts) {
        if (counts.isEmpty()) {
            output.say("The rows are reinserted. Their delivery was not checked, which needs access to Kafka.");
            return false;
        }
        Arrivals.Counts seen = counts.get();
        long pending = reinserted - seen.delivered() - seen.deadLettered() - seen.held();
        output.put("delivered", seen.delivered());
        output.put("dead_lettered", seen.deadLettered());
        output.put("held", seen.held());
        output.put("pending", pending);
        output.say("Reached their topics: " + seen.delivered() + " of " + reinserted + ".");
        if (seen.deadLettered() > 0) {
            output.advise("Became dead letters: " + seen.deadLettered() + ". Run outboxctl deadletters list.");
        }
        if (seen.held() > 0) {
            output.say("Held after another dead letter: " + seen.held() + ".");
        }
        if (pending > 0) {
            output.advise("Not in Kafka yet: " + pending + ". They stay queued; run outboxctl status to see why.");
        }
        return seen.deadLettered() > 0;
    }
}
