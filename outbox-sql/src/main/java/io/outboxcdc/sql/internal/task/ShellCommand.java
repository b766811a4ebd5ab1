package io.outboxcdc.sql.internal.task;

/** A command that a message suggests. A shell takes each of its values as one word. */
public record ShellCommand(String text) {

    /** One of our subcommands, such as {@code slot recover}, for this connector. */
    public static ShellCommand outboxctl(String subcommand, String connector) {
        return new ShellCommand("outboxctl " + subcommand).with("--connector", connector);
    }

    public static String quoted(String value) {
        return value.matches("[\\w./@:-]+") ? value : "'" + value.replace("'", "'\\''") + "'";
    }

    public ShellCommand with(String option, String value) {
        return new ShellCommand(text + " " + option + " " + quoted(value));
    }

    @Override
    public String toString() {
        return text;
    }
}
