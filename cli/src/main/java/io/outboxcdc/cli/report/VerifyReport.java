package io.outboxcdc.cli.report;

import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.delivery.verify.OrderSource;
import io.outboxcdc.delivery.verify.VerifyResult;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The text report: the counts, and the first few events of each kind of finding. */
public final class VerifyReport implements FindingSink {

    /** The events shown per kind of finding, so that the report fits on a screen. */
    private static final int SHOWN = 10;

    private final Map<Kind, List<String>> examples = new EnumMap<>(Kind.class);
    private final List<String> abandoned = new ArrayList<>();

    @Override
    public void restart() {
        examples.clear();
    }

    @Override
    public void take(Finding finding, String id, Optional<Place> place) {
        List<String> lines = examples.computeIfAbsent(finding.kind(), kind -> new ArrayList<>());
        if (lines.size() < SHOWN) {
            lines.add(TerminalText.line(id)
                    + place.map(VerifyReport::where).orElse("")
                    + (finding.times() > 1 ? "  %d times".formatted(finding.times()) : ""));
        }
    }

    @Override
    public void abandoned(String id, Place place) {
        abandoned.add(TerminalText.line(id) + where(place));
    }

    private static String where(Place at) {
        return "  %s-%d offset %d".formatted(at.topic(), at.partition(), at.offset());
    }

    /** Prints the report. */
    public void print(PrintWriter out, VerifyResult result, boolean atLeastOnce) {
        line(out, "rows compared", result.tally().committed());
        line(out, "records read", result.records());
        for (Kind kind : Kind.values()) {
            if (!isChecked(kind, result)) {
                out.printf(Locale.ROOT, "%-24s %12s%n", words(kind), "not checked");
            } else {
                line(out, words(kind), result.tally().count(kind));
            }
            if (kind == Kind.ON_THE_WAY && result.held() > 0) {
                line(out, "of these, held", result.held());
            }
            List<String> lines = examples.getOrDefault(kind, List.of());
            lines.forEach(example -> out.println("    " + example));
            if (lines.size() == SHOWN) {
                out.println("    (the first " + SHOWN + "; --json lists all)");
            }
        }
        if (!abandoned.isEmpty()) {
            line(out, "of these, abandoned", abandoned.size());
            abandoned.forEach(event -> out.println("    " + event));
        }
        line(out, "dead letters redriven", result.tally().sentAgain());
        out.printf(
                Locale.ROOT, "%-24s %12s%n", "order checked by", result.order().text());
        result.notes().forEach(note -> out.println("note: " + TerminalText.line(note)));
        if (abandoned.isEmpty() && result.tally().count(Kind.UNKNOWN) > 0) {
            out.println(
                    "Unknown events have no row. Either it was deleted, as by retention, another database wrote to the topic, or a failover or restore lost"
                            + " its transaction: docs/how-to/recover-and-fail-over.md#after-a-failover");
        }
        out.println(
                switch (result.verdict(atLeastOnce)) {
                    case CLEAN -> "Clean: every row compared is in Kafka as it should be.";
                    case NOT_CLEAN -> "Not clean. What to do: docs/how-to/find-and-repair-events.md#read-the-result";
                    case UNDECIDED ->
                        "Undecided: no fault was found, but " + String.join(", and ", result.doubts()) + ".";
                });
        out.flush();
    }

    private static boolean isChecked(Kind kind, VerifyResult result) {
        return switch (kind) {
            case OUT_OF_ORDER ->
                !(result.order() instanceof OrderSource.None) || result.tally().count(kind) > 0;
            case UNKNOWN -> result.everyRow();
            default -> true;
        };
    }

    private static String words(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static void line(PrintWriter out, String what, long count) {
        out.printf(Locale.ROOT, "%-24s %,12d%n", what, count);
    }
}
