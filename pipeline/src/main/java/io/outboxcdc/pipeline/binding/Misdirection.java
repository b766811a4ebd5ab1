package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;

/**
 * Evidence that a program's addresses belong to different pipelines.
 *
 * @param problem a clause that names both sides
 * @param fix sentences that name the settings, and the step after a deliberate move
 */
public record Misdirection(Kind kind, String problem, String fix) {

    /** The system that does not belong to the database. */
    public enum Kind {
        KAFKA,
        CONNECTOR
    }

    /** The connector's slot is in another database of the same server. */
    public static Misdirection ofSlot(String slot, String database) {
        return new Misdirection(
                Kind.CONNECTOR,
                "slot " + slot + " belongs to database " + database + " of this server",
                "Check the database and the slot's name: --jdbc-url, or those settings in the configuration file.");
    }

    public String message() {
        return summary() + " " + fix;
    }

    /** The problem as a sentence. */
    public String summary() {
        return Character.toUpperCase(problem.charAt(0)) + problem.substring(1) + ".";
    }

    public Problem finding() {
        return kind == Kind.KAFKA
                ? Problem.error("KAFKA", "brokers", problem, fix)
                : Problem.error(Checks.OTHER_DATABASE, "server", problem, fix);
    }
}
