package io.outboxcdc.pipeline.check.finding;

/**
 * The result of a failed check.
 *
 * @param code stable across releases: an upper-case code, or the name of the setting at fault
 * @param object what it was found on, such as {@code table public.outbox}
 * @param problem what was found and what follows from it; never a secret or a payload
 */
public record Finding(String code, Level severity, String object, String problem, String fix) {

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

    public static Finding error(String code, String object, String problem, String fix) {
        return new Finding(code, Level.ERROR, object, problem, fix);
    }

    public static Finding warning(String code, String object, String problem, String fix) {
        return new Finding(code, Level.WARNING, object, problem, fix);
    }

    public boolean blocksDeployment() {
        return severity == Level.CRITICAL || severity == Level.ERROR;
    }

    public Finding withFix(String other) {
        return new Finding(code, severity, object, problem, other);
    }

    /** The same finding once the operator has accepted it. */
    public Finding accepted() {
        return new Finding(code, Level.INFO, object, problem, fix);
    }

    /** Control characters are replaced, because names and row filters come from users. */
    @Override
    public String toString() {
        return ("[" + code + "] " + problem.strip().replaceFirst("(?<![.?!])$", ".") + " To do: " + fix)
                .replaceAll("[\\p{Cc}\\p{Cf}]", " ");
    }
}
