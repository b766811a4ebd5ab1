package io.outboxcdc.demo.up;

import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.demo.local.LocalMonitor;
import io.outboxcdc.demo.local.StackArguments;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/** Keeps a local pipeline running and prints its addresses. */
@Command(
        name = "up",
        description = {
            "Starts a local pipeline, prints its addresses as NAME=value lines, and runs until Ctrl-C.",
            "Restarts any component that exits and prints its new process id."
        })
public final class UpCommand implements Callable<Integer> {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Interruption interruption;

    @Mixin
    private StackArguments arguments = new StackArguments();

    @Spec
    private CommandSpec command = CommandSpec.create();

    UpCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = command.commandLine().getOut();
        PrintWriter err = command.commandLine().getErr();
        try (OutboxPipeline pipeline = arguments.startPipeline(err)) {
            interruption.endsInOrder();
            LocalStack stack = pipeline.stack();
            // Quoted, so that a shell takes the line as it is: the URL has an ampersand.
            out.println("JDBC_URL='" + jdbcUrl(stack).replace("'", "'\\''") + "'");
            out.println("KAFKA_BOOTSTRAP_SERVERS=" + stack.bootstrapServers());
            out.println("CONNECT_URL=" + stack.connectUrl());
            Map<String, StackProcess> parts = parts(stack);
            parts.forEach((name, part) -> out.println(name + "=" + part.pid()));
            // Audit only the embedded database. An existing one outlives the local Kafka, so the next audit would
            // report its events as missing.
            boolean audit = stack.postgresProcess().isPresent();
            // The monitor stops before the pipeline and its folder are removed.
            try (SlotMonitor monitor = LocalMonitor.start(stack, arguments.monitorPort(), audit, out, err)
                    .orElse(null)) {
                err.println("The pipeline runs; logs are in " + stack.workFolder() + ". Press Ctrl-C to stop it.");
                ComponentSupervisor watch = new ComponentSupervisor(parts, out, err);
                while (!interruption.await(POLL_INTERVAL)) {
                    interruption.breakingOff(watch::look);
                }
            }
        }
        arguments.warnAboutSlot(err);
        return 0;
    }

    /** Only the generated password of an embedded database may be printed. */
    private String jdbcUrl(LocalStack stack) {
        return arguments.usesGivenDatabase()
                ? stack.postgres().jdbcUrlWithoutPassword()
                : stack.postgres().jdbcUrl();
    }

    private static Map<String, StackProcess> parts(LocalStack stack) {
        Map<String, StackProcess> parts = new LinkedHashMap<>();
        stack.postgresProcess().ifPresent(postgres -> parts.put("POSTGRES_PID", postgres));
        parts.put("KAFKA_PID", stack.kafkaProcess());
        parts.put("CONNECT_PID", stack.connectProcess());
        return parts;
    }
}
