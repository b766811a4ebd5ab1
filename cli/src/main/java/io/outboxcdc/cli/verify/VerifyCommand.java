package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.arguments.FullOption;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.report.VerifyReport;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.delivery.verify.Verification;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.pipeline.operation.ProgressLog;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compares the rows of a running pipeline's outbox with the records in Kafka. */
@Command(
        name = "verify",
        description = {
            "Compares outbox rows with Kafka records, and reports lost, duplicated, out-of-order, dead-lettered and pending events.",
            "Read-only. Needs SELECT on the compared columns, and DESCRIBE and READ on the topics. Works on a standby, but"
                    + " needs a synchronized slot there to tell lost events from pending ones."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:clean",
            "1:could not check",
            "2:invalid arguments",
            "3:not clean: at least one event is lost, duplicated, out of order or dead-lettered",
            "4:undecided: no fault found, but rows are pending, older than topic retention or in a detached partition; a Kafka"
                    + " transaction is open; no row matches; or --order-by orders no events"
        })
public final class VerifyCommand extends PipelineCommand {

    private static final String STANDARD_OUTPUT = "-";

    @Mixin
    private VerifyArguments arguments = new VerifyArguments();

    @Mixin
    private FullOption full = new FullOption();

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Write the result with all findings as JSON; use - for standard output.")
    private @Nullable String json;

    @Option(
            names = "--at-least-once",
            description =
                    "Count duplicates without failing, and check the order of first deliveries. This is the default"
                            + " if the connector reports that it delivers at least once.")
    private boolean atLeastOnce;

    @Override
    public Integer call() throws InterruptedException {
        if (output.isJson()) {
            if (json != null && !json.equals(STANDARD_OUTPUT)) {
                throw new UsageError("pass either --output json or --json FILE.");
            }
            json = STANDARD_OUTPUT;
        }
        truncateJsonFile();
        VerifyOptions options = arguments.options(database, kafka.client());
        kafka.requireOwn(options.database(), options.tables(), options.slots());
        atLeastOnce = atLeastOnce || (options.tables().connector().isPresent() && arguments.isAtLeastOnce());
        PrintWriter out = output.out();
        ProgressLog progress = new ProgressLog(output.err());
        VerifyReport report = new VerifyReport();
        try {
            if (json == null) {
                VerifyResult result = verify(options, progress, report);
                report.print(out, result, atLeastOnce);
                return result.verdict(atLeastOnce).exitCode();
            }
            try (JsonReport jsonReport = new JsonReport(options.tempFolder())) {
                VerifyResult result = verify(options, progress, FindingSink.both(report, jsonReport));
                writeJson(jsonReport, options, result);
                if (!json.equals(STANDARD_OUTPUT)) {
                    report.print(out, result, atLeastOnce);
                }
                return result.verdict(atLeastOnce).exitCode();
            }
        } catch (UncheckedIOException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private VerifyResult verify(VerifyOptions options, ProgressLog progress, FindingSink sink)
            throws InterruptedException {
        VerifyResult result = new Verification(options, progress, sink, full.isSet())
                .run(options.tables().connector().isPresent() ? arguments.divergences() : List.of());
        return result.withNotes(result.notes().stream().map(output::complete).toList());
    }

    /**
     * Runs before the comparison, so that an invalid path does not waste a long run. It empties the file, so that an earlier report is not
     * mistaken for the result of a run that fails.
     */
    private void truncateJsonFile() {
        if (json == null || json.equals(STANDARD_OUTPUT)) {
            return;
        }
        Path file = Path.of(json).toAbsolutePath();
        Path folder = file.getParent();
        if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
            throw new UsageError("--json is " + json + "; name a file in a folder that exists.");
        }
        try {
            if (Files.isRegularFile(file)) {
                Files.write(file, new byte[0]);
            }
        } catch (IOException e) {
            throw writeFailure(e);
        }
    }

    private void writeJson(JsonReport report, VerifyOptions options, VerifyResult result) {
        if (json == null || json.equals(STANDARD_OUTPUT)) {
            report.write(output.out(), options, result, atLeastOnce);
            if (output.out().checkError()) {
                throw new CommandFailure(
                        "--json: the standard output cannot be written. Check the pipe, or write to a file.");
            }
            return;
        }
        try (Writer file = Files.newBufferedWriter(Path.of(json))) {
            report.write(file, options, result, atLeastOnce);
        } catch (IOException e) {
            throw writeFailure(e);
        }
    }

    private CommandFailure writeFailure(IOException e) {
        return new CommandFailure("--json: the file " + json + " cannot be written: " + e.getMessage(), e);
    }
}
