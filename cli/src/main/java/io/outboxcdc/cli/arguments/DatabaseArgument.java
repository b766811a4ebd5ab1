package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The database that a command works on. */
public final class DatabaseArgument {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--jdbc-url",
            converter = JdbcUrlText.class,
            paramLabel = "URL",
            required = true,
            description = {
                "The database: jdbc:postgresql://host:port/db?user=...",
                "The password may also come from the environment variable PGPASSWORD."
            })
    private String jdbcUrl = "";

    /** Throws {@link ParameterException} when the URL cannot be used */
    public PostgresAddress address() {
        return address(command, jdbcUrl);
    }

    /**
     * The address that {@code --jdbc-url} of a command gives; a password in it comes before that of the environment.
     *
     * @throws ParameterException when the URL cannot be used
     */
    public static PostgresAddress address(@Nullable CommandSpec command, String jdbcUrl) {
        try {
            PostgresAddress address = PostgresAddress.parse(jdbcUrl);
            String password = Invocation.environment(command).get("PGPASSWORD");
            return !address.password().isEmpty() || password == null ? address : address.withPassword(password);
        } catch (IllegalArgumentException | StackException e) {
            throw UsageError.of(command, "--jdbc-url: " + e.getMessage());
        }
    }
}
