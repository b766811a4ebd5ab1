package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.CommandOutput;
import picocli.CommandLine.Mixin;

import java.util.concurrent.Callable;

/** A command that takes a database, and reports as text or JSON. */
public abstract class DatabaseCommand implements Callable<Integer> {

    @Mixin
    protected DatabaseArgument database = new DatabaseArgument();

    @Mixin
    protected CommandOutput output = new CommandOutput();
}
