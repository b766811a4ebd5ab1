package io.outboxcdc.health.internal.state;

import java.util.regex.Pattern;

/** Advice with SQL statements. Each statement has its own line, so that it can be pasted. */
public final class Remedy {

    private static final Pattern STATEMENT = Pattern.compile("(SELECT|ALTER|CHECKPOINT|ROLLBACK|UPDATE)\\b.*;");

    private Remedy() {}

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
