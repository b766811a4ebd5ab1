package io.outboxcdc.bench;

import io.outboxcdc.bench.router.BenchmarkException;
import io.outboxcdc.bench.router.CaseResult;
import io.outboxcdc.bench.router.ComparisonReport;
import io.outboxcdc.bench.router.Effort;
import io.outboxcdc.bench.router.RouterCase;
import io.outboxcdc.bench.router.RouterComparison;
import io.outboxcdc.cli.console.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

import java.io.PrintWriter;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Compares our router with Debezium's. */
@Command(
        name = "router",
        description = {
            "Benchmarks this router against Debezium's outbox event router on the same records. Reports median"
                    + " nanoseconds and bytes per record, and their ratios.",
            "Takes about four minutes. Run it on an idle machine."
        })
final class BenchRouterCommand implements Callable<Integer> {

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Mixin
    private JsonFile json = new JsonFile();

    @Option(names = "--quick", description = "Run for half a minute, as a smoke test. The results are not reliable.")
    private boolean quick;

    @Option(
            names = "--case",
            paramLabel = "CASE",
            converter = CaseConverter.class,
            completionCandidates = CaseLabels.class,
            description = "Measure this case only; may be repeated. Cases: ${COMPLETION-CANDIDATES}.")
    private @Nullable List<RouterCase> cases;

    @Override
    public Integer call() {
        json.check(command);
        PrintWriter out = command.commandLine().getOut();
        PrintWriter err = command.commandLine().getErr();
        Effort effort = quick ? Effort.QUICK : Effort.FULL;
        ComparisonReport report = new ComparisonReport(effort, run(effort, err));
        out.print(report.text());
        out.flush();
        json.write(report::writeJson);
        return 0;
    }

    private List<CaseResult> run(Effort effort, PrintWriter err) {
        RouterComparison comparison = new RouterComparison(effort, step -> err.println("  " + step));
        try {
            return comparison.run(cases == null ? List.of(RouterCase.values()) : cases);
        } catch (BenchmarkException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }

    static final class CaseConverter implements ITypeConverter<RouterCase> {

        @Override
        public RouterCase convert(String label) {
            return Stream.of(RouterCase.values())
                    .filter(work -> work.label.equals(label))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + label + "' is not one of " + String.join(", ", new CaseLabels())));
        }
    }

    static final class CaseLabels implements Iterable<String> {

        @Override
        public Iterator<String> iterator() {
            return Stream.of(RouterCase.values()).map(work -> work.label).iterator();
        }
    }
}
