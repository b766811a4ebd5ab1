package io.outboxcdc.it;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The result of an {@code outboxctl} command that ran on the calling thread, with both streams in one text. */
public record CommandResult(int exitCode, String text) {

    public static CommandResult of(Map<String, String> environment, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        int exitCode = io.outboxcdc.cli.Outboxctl.run(environment, writer, writer, arguments);
        return new CommandResult(exitCode, text.toString());
    }

    /** Returns the text if the command ended with one of these codes, and fails with it otherwise. */
    public String expect(Integer... exitCodes) {
        assertThat(exitCode).as("%s", text).isIn((Object[]) exitCodes);
        return text;
    }
}
