package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Wal;
import io.outboxcdc.health.state.WalHolder;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes a database after one of its alerts has resolved. */
final class ResolvedDatabaseDetails {

    private ResolvedDatabaseDetails() {}

    static String of(AlertRule rule, DatabaseStatus database, Duration writerAge) {
        if (database.reading().value().isEmpty()) {
            return Words.sentence("The database is now unreadable: "
                    + database.reading().reason().orElse(""));
        }
        ServerFacts facts = database.reading().value().get();
        return switch (rule) {
            case DATABASE_UNREADABLE -> "It is reachable again.";
            case UPKEEP_FAILING -> "No maintenance run has failed since.";
            case INBOX_PARKED -> "No message is parked now.";
            case INBOX_OVERDUE -> "No inbox message is overdue now.";
            case CHECKPOINT_BLOCKED -> "The checkpointer no longer waits for a slot.";
            case COMMITS_DELAYED -> "Commits no longer wait for a connector or an absent standby.";
            case PREFLIGHT -> "No findings remain.";
            case RELAY_LATE, RELAY_VERY_LATE ->
                facts.relay()
                        .flatMap(Reading::value)
                        .map(relay -> "Now: " + relay.describe())
                        .orElse("");
            case ARCHIVER_FAILING -> archiver(facts.wal());
            default -> disk(database, facts, writerAge);
        };
    }

    private static String archiver(Wal wal) {
        return "Now: " + Words.count(wal.readyToArchive(), "WAL file") + " to archive, and the archiver "
                + (wal.archiverFailing() ? "still fails." : "works.");
    }

    private static String disk(DatabaseStatus database, ServerFacts facts, Duration writerAge) {
        List<String> sentences = new ArrayList<>();
        facts.wal()
                .diskFree()
                .ifPresent(free -> sentences.add("Now " + Words.bytes(free) + " of the WAL disk are free."));
        database.fullDisk().ifPresent(full -> sentences.add(full.describe()));
        sentences.add(WalHolder.of(facts, writerAge).stream()
                .findFirst()
                .map(holder -> "Most WAL is held by " + holder.who() + ".")
                .orElse("No WAL is retained any more."));
        return String.join("\n", sentences);
    }
}
