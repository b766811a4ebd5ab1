package io.outboxcdc.devcli.local;

import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;

import java.io.PrintWriter;

/** How commands start a pipeline from their arguments. */
public final class PipelineStart {

    private PipelineStart() {}

    public static OutboxPipeline start(StackArguments arguments, StartupProgress progress) {
        return OutboxPipeline.start(options(arguments), arguments.consent(), progress);
    }

    public static StackOptions options(StackArguments arguments) {
        return arguments.stackOptions(Invocation.home());
    }

    /** Warns that the slot retains WAL after the pipeline stops. */
    public static void warnAboutSlot(StackArguments arguments, PrintWriter err) {
        if (arguments.usesGivenDatabase()) {
            err.println(
                    "The slot 'outbox' stays in your database and retains WAL until a connector reads it. To remove it:"
                            + " SELECT pg_drop_replication_slot('outbox'); DELETE FROM public.outbox_slot WHERE slot_name ="
                            + " 'outbox';");
            err.flush();
        }
    }
}
