package io.outboxcdc.pipeline;

import com.fasterxml.jackson.annotation.JsonValue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Something that is wrong with a pipeline, and what to do about it. The commands, the alerts and the page all render this type.
 *
 * @param code stable across releases: an upper-case code, or the name of the setting at fault
 * @param subject what it was found on, such as {@code table public.outbox}
 * @param cause what was found and what follows from it; never a secret or a payload
 * @param steps in the order in which to take them; empty if no remedy is known
 */
public record Problem(String code, Level level, String subject, String cause, List<Step> steps) {

    /** The most severe first. */
    public enum Level {
        /** Committed events do not reach the router, and the slot may advance past them. */
        CRITICAL,
        /** Events can be lost, garbled or blocked, or a secret is exposed. */
        ERROR,
        /** The pipeline works, at a risk. */
        WARNING,
        INFO
    }

    /** The documented fields of a finding in {@code --output json}. */
    record Json(String code, Level severity, String object, String problem, String fix) {}

    public Problem {
        steps = List.copyOf(steps);
    }

    public Problem(String code, Level level, String subject, String cause, String advice) {
        this(code, level, subject, cause, List.of(new Step.Advice(advice)));
    }

    public static Problem error(String code, String subject, String cause, String advice) {
        return new Problem(code, Level.ERROR, subject, cause, advice);
    }

    /** Without advice, as for a cause that is unknown, it has no steps. */
    public static Problem error(String code, String subject, String cause, Optional<String> advice) {
        return new Problem(
                code,
                Level.ERROR,
                subject,
                cause,
                advice.<Step>map(Step.Advice::new).stream().toList());
    }

    public static Problem warning(String code, String subject, String cause, String advice) {
        return new Problem(code, Level.WARNING, subject, cause, advice);
    }

    public static Problem info(String code, String subject, String cause, String advice) {
        return new Problem(code, Level.INFO, subject, cause, advice);
    }

    public boolean blocksDeployment() {
        return level == Level.CRITICAL || level == Level.ERROR;
    }

    /** All steps as one text. */
    public String fix() {
        return steps.stream().map(Step::text).collect(Collectors.joining(" "));
    }

    /** The cause and the steps, without a final period, for an error message that has no code. */
    public String message() {
        return (steps.isEmpty() ? cause : Words.sentence(cause) + " " + fix()).replaceFirst("\\.$", "");
    }

    public Problem withCause(String other) {
        return new Problem(code, level, subject, other, steps);
    }

    public Problem withSteps(List<Step> others) {
        return new Problem(code, level, subject, cause, others);
    }

    public Problem withFix(String advice) {
        return new Problem(code, level, subject, cause, advice);
    }

    /** The same problem once the operator has accepted it. */
    public Problem accepted() {
        return new Problem(code, Level.INFO, subject, cause, steps);
    }

    @JsonValue
    Json json() {
        return new Json(code, level, subject, cause, fix());
    }

    /** Control characters are replaced, because names and row filters come from users. */
    @Override
    public String toString() {
        String sentence = cause.strip().replaceFirst("(?<![.?!])$", ".");
        return ("[" + code + "] " + sentence + (steps.isEmpty() ? "" : " To do: " + fix()))
                .replaceAll("[\\p{Cc}\\p{Cf}]", " ");
    }
}
