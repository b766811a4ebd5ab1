package io.outboxcdc.health.alert;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What an alert says. It stays data until the page, the log or a notification prints the parts that it needs. The state file
 * stores only its text.
 *
 * @param parts in the order of their kinds
 * @param runbook the rule whose runbook section covers the cause, if that is known
 * @param mayNameEvents whether its errors, findings or background may quote an event's id
 */
public record Diagnosis(List<Part> parts, Optional<AlertRule> runbook, boolean mayNameEvents) {

    public static final Diagnosis NONE = new Diagnosis(List.of(), Optional.empty(), false);
    public static final String FOLLOW_RUNBOOK = "Follow the runbook.";

    /** Begins the stored text of a clearing alert, so it is part of the state file's format. */
    public static final String CLEAR_SINCE = "The condition has been clear since ";

    private static final Pattern NAMES_EVENT = Pattern.compile("(?i)\\b(event|row|id)\\b");

    public enum Kind {
        /** The condition has ended, and the alert only waits to resolve. */
        CLEARING,
        /** What broke, by name, in a full sentence that quotes no other program. */
        CAUSE,
        FORECAST,
        LOCATION,
        /** What another program reports. */
        ERROR,
        FINDING,
        EVENT_IDS,
        /** A finding that an incident's notifications leave to the page. */
        BACKGROUND,
        /** The first is the next step. Each SQL statement has its own line. */
        STEP
    }

    public record Part(Kind kind, String text) {}

    public static Diagnosis of(Kind kind, String text) {
        return NONE.with(kind, text);
    }

    static Diagnosis finding(String text) {
        return of(Kind.FINDING, text);
    }

    /** Whether the recovery service's report may have an event's id. */
    public static boolean namesEvent(String message) {
        return NAMES_EVENT.matcher(message).find();
    }

    public static Diagnosis cause(AlertRule runbook, String sentence) {
        return new Diagnosis(List.of(new Part(Kind.CAUSE, sentence)), Optional.of(runbook), false);
    }

    /** Nothing is known of a stored text's content. The next sample that can read the alert's subject replaces it. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Diagnosis stored(String text) {
        return of(text.startsWith(CLEAR_SINCE) ? Kind.CLEARING : Kind.FINDING, text)
                .namingEvents(true);
    }

    public Diagnosis with(Kind kind, String text) {
        return and(new Diagnosis(List.of(new Part(kind, text)), runbook, false));
    }

    public Diagnosis with(Kind kind, Optional<String> text) {
        return with(kind, text.orElse(""));
    }

    Diagnosis with(List<Step> steps) {
        return and(withParts(steps.stream().map(step -> new Part(Kind.STEP, step.text()))));
    }

    /** Adds to the next step what cannot wait for its effect. A notification prints only that step. */
    Diagnosis urging(String measure) {
        Optional<Part> next = first(Kind.STEP).map(text -> new Part(Kind.STEP, text));
        if (measure.isEmpty() || next.isEmpty()) {
            return step(measure);
        }
        Part both = new Part(Kind.STEP, Steps.paragraphs(next.get().text + "\n" + measure));
        return withParts(parts.stream().map(part -> part.equals(next.get()) ? both : part));
    }

    /** The cause and the steps without the evidence, under the name of the runbook's section. Empty if the cause is unknown. */
    Optional<Problem> problem(String subject) {
        Diagnosis steps = first(Kind.STEP).isPresent() ? only(Kind.STEP) : NONE.step(FOLLOW_RUNBOOK);
        return runbook.map(rule -> new Problem(
                rule.alertName(),
                rule.severity() == Severity.PAGE ? Problem.Level.ERROR : Problem.Level.WARNING,
                subject,
                first(Kind.CAUSE).orElse(rule.summary() + "."),
                steps.parts.stream()
                        .<Step>map(part -> new Step.Advice(part.text))
                        .toList()));
    }

    public Diagnosis step(String text) {
        return with(Kind.STEP, text);
    }

    public Diagnosis quoting(Optional<String> error) {
        return with(Kind.ERROR, error.map(Words::sentence).map(Steps::inline));
    }

    /** Adds the other's parts after those of the same kind, unless they are empty or already there. */
    public Diagnosis and(Diagnosis other) {
        Set<String> said = new HashSet<>(Set.of(""));
        Stream<Part> all = Stream.concat(parts.stream(), other.parts.stream())
                .filter(part -> said.add(part.text))
                .sorted(Comparator.comparing(Part::kind));
        return new Diagnosis(all.toList(), runbook.or(other::runbook), mayNameEvents);
    }

    public Diagnosis map(UnaryOperator<String> change) {
        return withParts(parts.stream().map(part -> new Part(part.kind, change.apply(part.text))));
    }

    public Diagnosis filter(Predicate<Part> keep) {
        return withParts(parts.stream().filter(keep));
    }

    public Diagnosis only(Kind... kinds) {
        return filter(part -> List.of(kinds).contains(part.kind));
    }

    public Diagnosis namingEvents(boolean may) {
        return new Diagnosis(parts, runbook, may);
    }

    /** For a reader without the token. */
    public Diagnosis withoutIds() {
        return mayNameEvents
                ? only(Kind.CAUSE, Kind.FORECAST, Kind.LOCATION, Kind.STEP)
                        .with(Kind.FINDING, "The details need the token (http.token), and are in the monitor's log.")
                : filter(part -> part.kind != Kind.EVENT_IDS);
    }

    public Optional<String> first(Kind kind) {
        return only(kind).parts.stream().map(Part::text).findFirst();
    }

    /** One part per line. */
    @JsonValue
    public String text() {
        return parts.stream().map(Part::text).collect(Collectors.joining("\n"));
    }

    private Diagnosis withParts(Stream<Part> others) {
        return new Diagnosis(others.toList(), runbook, mayNameEvents);
    }
}
