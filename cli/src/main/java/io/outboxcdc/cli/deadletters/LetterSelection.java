package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Which letters a command applies to. A letter must match both the ids and the reasons, where given. */
final class LetterSelection {

    private Set<String> ids = Set.of();

    @Option(
            names = "--reason",
            paramLabel = "REASON",
            split = ",",
            description = "Letters with this reason, such as TYPE_NOT_ALLOWED; repeatable.")
    private List<String> reasons = new ArrayList<>();

    @Option(names = "--all", description = "All unresolved letters.")
    private boolean all;

    @Parameters(paramLabel = "ID", description = "Event ids, or positions as PARTITION@OFFSET.")
    private List<String> arguments = new ArrayList<>();

    /** Normalizes an id, so that UUIDs match in either letter case. */
    static String normalized(String id) {
        return EventId.parse(id).map(UUID::toString).orElse(id);
    }

    void validate(boolean required) {
        ids = arguments.stream().map(LetterSelection::normalized).collect(Collectors.toSet());
        boolean filtered = !ids.isEmpty() || !reasons.isEmpty();
        if (all ? filtered : required && !filtered) {
            throw new UsageError("select letters either by id or --reason, or with --all.");
        }
        reasons.replaceAll(reason -> reason.strip().toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** Whether it can also match letters that held events have yet to become. */
    boolean isOpenEnded() {
        return ids.isEmpty();
    }

    boolean matches(DeadLetter letter) {
        return (reasons.isEmpty() || reasons.contains(letter.reason()))
                && (ids.isEmpty() || ids.contains(normalized(letter.id())) || ids.contains(letter.position()));
    }
}
