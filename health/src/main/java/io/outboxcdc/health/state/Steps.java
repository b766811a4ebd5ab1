package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Step;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of a remedy as text. Each SQL statement has its own line, so that it can be pasted. */
public final class Steps {

    private static final Pattern STATEMENT = Pattern.compile("(SELECT|ALTER|CHECKPOINT|ROLLBACK|UPDATE)\\b.*;");

    private Steps() {}

    /** The one thing to do next, then what follows it or the destructive alternative. Empty texts are left out. */
    static List<Step> of(String... advice) {
        return Stream.of(advice)
                .filter(text -> !text.isEmpty())
                .<Step>map(Step.Advice::new)
                .toList();
    }

    /** Begins the first step with another sentence. */
    static List<Step> after(String sentence, List<Step> steps) {
        String first =
                steps.isEmpty() ? sentence : sentence + " " + steps.getFirst().text();
        return Stream.concat(of(first).stream(), steps.stream().skip(1)).toList();
    }

    public static String text(List<Step> steps) {
        return steps.stream().map(Step::text).collect(Collectors.joining("\n"));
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
