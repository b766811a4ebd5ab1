package io.outboxcdc.demo.run;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.demo.local.StackArguments;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** Writes events, shows their delivery, and checks that none was lost. */
@Command(
        name = "demo",
        description = {
            "Starts a pipeline, writes orders with their events, and shows the events as they arrive in Kafka.",
            "With --bootstrap-servers it starts nothing and uses your running pipeline, writing to --jdbc-url. KAFKA_BOOTSTRAP_SERVERS alone has no effect.",
            "The last line compares what was committed with what a read_committed consumer saw;"
                    + " the exit code is 0 only when nothing was lost, duplicated or out of order."
        })
public final class DemoCommand implements Callable<Integer> {

    /** Slow enough to read. */
    private static final double READABLE_RATE = 4;

    private static final double AS_FAST_AS_IT_GOES = 1_000_000;

    private final Interruption interruption;

    @Mixin
    private StackArguments arguments = new StackArguments();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Option(names = "--events", paramLabel = "N", description = "Write this many events (default: until Ctrl-C).")
    private @Nullable Long events;

    @Option(names = "--exit", description = "Exit when all --events have arrived.")
    private boolean exit;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "Transactions per second (default: " + (int) READABLE_RATE + ", unlimited with --exit).")
    private @Nullable Double rate;

    @Option(
            names = "--faults",
            description = "Kill the worker, write an oversized event and drop the slot, narrate each repair, and exit.")
    private boolean faults;

    @Spec
    private CommandSpec command = CommandSpec.create();

    DemoCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        checkArguments();
        PrintWriter out = command.commandLine().getOut();
        PrintWriter err = command.commandLine().getErr();
        DemoRun run = new DemoRun(
                startOfThisCommand(),
                events == null ? OptionalLong.empty() : OptionalLong.of(events),
                rate != null ? rate : exit && !faults ? AS_FAST_AS_IT_GOES : READABLE_RATE,
                out);
        Consumer<String> told = err::println;
        boolean clean;
        try {
            clean = kafka.areGivenByFlag() ? onRunningPipeline(run, told) : onOwnPipeline(run, told);
        } catch (SQLException e) {
            throw new CommandFailure("cannot create or drop the demo's tables: " + e.getMessage(), e);
        }
        out.println(run.verdictLine());
        if (faults) {
            told.accept(FaultTour.NEXT_STEP);
        }
        return clean ? 0 : 1;
    }

    private boolean onOwnPipeline(DemoRun run, Consumer<String> told) throws InterruptedException, SQLException {
        PrintWriter err = command.commandLine().getErr();
        // Check the privileges before anything starts.
        arguments.stackOptions(Invocation.home()).givenPostgres().ifPresent(given -> check(given, false));
        boolean clean;
        try (OutboxPipeline pipeline = arguments.startPipeline(err)) {
            interruption.endsInOrder();
            // With --exit there is no time to open the monitor.
            try (DemoMonitor monitor =
                    exit ? null : new DemoMonitor(run, pipeline.stack(), arguments.monitorPort(), err)) {
                clean = faults
                        ? run.withFaults(pipeline.stack(), told, interruption::await)
                        : run.on(DemoPipeline.own(pipeline.stack(), told), exit, interruption::await);
            }
        }
        arguments.warnAboutSlot(err);
        return clean;
    }

    private boolean onRunningPipeline(DemoRun run, Consumer<String> told) throws InterruptedException, SQLException {
        PostgresAddress database = arguments.databaseOfRunningPipeline();
        check(database, true);
        interruption.endsInOrder();
        return run.on(DemoPipeline.running(database, kafka.client(), told), exit, interruption::await);
    }

    private static void check(PostgresAddress database, boolean withOutbox) {
        DemoSchema.check(database, withOutbox).ifPresent(problem -> {
            throw new CommandFailure(problem);
        });
    }

    private void checkArguments() {
        if (events != null && events < 1) {
            throw new UsageError("--events is " + events + "; give a number of at least 1.");
        }
        if (faults && (events != null || kafka.areGivenByFlag() || arguments.usesGivenDatabase())) {
            throw new UsageError(
                    "--faults breaks only a pipeline that it starts itself. Omit --events, --jdbc-url and --bootstrap-servers.");
        }
        if (exit && events == null && !faults) {
            throw new UsageError("--exit needs --events N: it ends the demo when N events have arrived.");
        }
        if (rate != null && !(rate > 0 && rate <= AS_FAST_AS_IT_GOES)) {
            throw new UsageError(
                    "--rate is " + rate + "; give a number above 0 and up to " + (long) AS_FAST_AS_IT_GOES + ".");
        }
    }

    /** The launcher script replaces itself with the JVM, so the process started when the command did. */
    private static Instant startOfThisCommand() {
        return ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }
}
