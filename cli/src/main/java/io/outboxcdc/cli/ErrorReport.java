package io.outboxcdc.cli;

import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.service.ArgumentErrors;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.PrintWriter;

/** Reports an exception on standard error, and chooses the exit code. */
record ErrorReport(Interruption interruption) implements IExecutionExceptionHandler {

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
        if (failure instanceof UsageError) {
            return explain(
                    new ParameterException(command, failure.getMessage()),
                    parsed.originalArgs().toArray(String[]::new));
        }
        if (interruption.isRequested() || failure instanceof InterruptedException) {
            command.getErr().println("outboxctl: interrupted.");
            return Interruption.EXIT_CODE;
        }
        if (failure instanceof ConnectRestException refusal) {
            command.getErr().println("outboxctl: " + refusal.problem().message());
        } else if (failure instanceof OperationException
                || CommandProvider.installed().anyMatch(provider -> provider.isExpected(failure))) {
            command.getErr().println("outboxctl: " + failure.getMessage());
        } else {
            // A bug report needs the stack trace of an unexpected failure.
            command.getErr().println("outboxctl: unexpected failure, please report it:");
            failure.printStackTrace(command.getErr());
        }
        return command.getCommandSpec().exitCodeOnExecutionException();
    }

    /** Prints only the error, without the usage help that picocli would add. */
    static int explain(ParameterException wrong, String[] arguments) {
        CommandLine command = wrong.getCommandLine();
        PrintWriter err = TerminalText.escaping(command.getErr());
        err.println(command.getCommandName() + ": " + ArgumentErrors.withoutPasswords(wrong, arguments));
        UnmatchedArgumentException.printSuggestions(wrong, err);
        if (command.getParent() != null && !command.getSubcommands().isEmpty()) {
            err.println("Run one of:");
            command.getSubcommands()
                    .values()
                    .forEach(each -> err.println("  " + each.getCommandSpec().qualifiedName()));
        }
        err.println("See: " + command.getCommandSpec().qualifiedName() + " --help");
        err.flush();
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }
}
