package io.outboxcdc.cli;

import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.operations.OperationException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Reports an exception on standard error, and chooses the exit code. */
final class ErrorReport implements IExecutionExceptionHandler {

    private final Interruption interruption;

    ErrorReport(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) throws Exception {
        if (interruption.isRequested() || failure instanceof InterruptedException) {
            command.getErr().println("outboxctl: interrupted.");
            return Interruption.EXIT_CODE;
        }
        if (failure instanceof OperationException
                || failure instanceof ConnectRestException
                || CommandProvider.installed().anyMatch(provider -> provider.isExpected(failure))) {
            command.getErr().println("outboxctl: " + failure.getMessage());
        } else {
            // A bug report needs the stack trace of an unexpected failure.
            command.getErr().println("outboxctl: unexpected failure, please report it:");
            failure.printStackTrace(command.getErr());
        }
        return command.getCommandSpec().exitCodeOnExecutionException();
    }
}
