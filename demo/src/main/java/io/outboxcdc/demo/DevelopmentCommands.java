package io.outboxcdc.demo;

import io.outboxcdc.cli.CommandProvider;
import io.outboxcdc.demo.consume.ConsumeCommand;
import io.outboxcdc.demo.run.DemoCommand;
import io.outboxcdc.demo.up.UpCommand;
import io.outboxcdc.stack.StackException;

import java.util.List;

/** The commands that need the local stack. */
public final class DevelopmentCommands implements CommandProvider {

    @Override
    public List<Class<?>> commands() {
        return List.of(DemoCommand.class, UpCommand.class, ConsumeCommand.class);
    }

    @Override
    public boolean isExpected(Exception failure) {
        return failure instanceof StackException;
    }
}
