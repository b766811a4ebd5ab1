package io.outboxcdc.cli.arguments;

import picocli.CommandLine.Mixin;

/** A command that takes both ends of a pipeline: the database and Kafka. */
public abstract class PipelineCommand extends DatabaseCommand {

    @Mixin
    protected KafkaArguments kafka = new KafkaArguments();
}
