package io.outboxcdc.health.state;

import java.util.regex.Pattern;

/**
 * What to do. Each SQL statement has its own line, so that it can be pasted.
 *
 * @param step the one thing to do next; may be empty
 * @param further what follows it, or the destructive alternative; may be empty
 */
public record Remedy(String step, String further) {

    private static final Pattern STATEMENT = Pattern.compile("(SELECT|ALTER|CHECKPOINT|ROLLBACK|UPDATE)\\b.*;");

    public Remedy(String step) {
        this(step, "");
    }

    public String text() {
        return further.isEmpty() ? step : step + "\n" + further;
    }

    /** Begins the step with another sentence. */
    Remedy after(String sentence) {
        return new Remedy((sentence + " " + step).strip(), further);
    }

    public static boolean isStatement(String line) {
        return STATEMENT.matcher(line).matches();
    }

    /** Joins the lines between the statements. */
    public static String paragraphs(String text) {
        StringBuilder joined = new StringBuilder();
        boolean afterStatement = false;
        for (String line : text.lines().toList()) {
            joined.append(afterStatement || isStatement(line) ? "\n" : " ").append(line);
            afterStatement = isStatement(line);
        }
        return joined.toString().strip();
    }

    /** Keeps a user's name for an object from starting a line, where it could pass for a statement. */
    public static String inline(String name) {
        return name.replaceAll("\\R|\\p{Cc}", " ");
    }
}
