package io.outboxcdc.devcli;

import io.outboxcdc.cli.CommandProvider;
import io.outboxcdc.devcli.bench.BenchCommand;
import io.outboxcdc.devcli.consume.ConsumeCommand;
import io.outboxcdc.devcli.demo.DemoCommand;
import io.outboxcdc.devcli.up.UpCommand;
import io.outboxcdc.stack.StackException;

import java.util.List;

/** The commands that need the local stack or the benchmarks. */
public final class DevelopmentCommands implements CommandProvider {

    @Override
    public List<Class<?>> commands() {
        return List.of(DemoCommand.class, UpCommand.class, ConsumeCommand.class, BenchCommand.class);
    }

    @Override
    public boolean isExpected(Exception failure) {
        return failure instanceof StackException;
    }
}
