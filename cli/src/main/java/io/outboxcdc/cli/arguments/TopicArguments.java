package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.topics.EventTopics;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** The topics that a command looks at. */
public final class TopicArguments {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            defaultValue = EventTopics.SHIPPED_EVENTS,
            description = "The event topics (default: ${DEFAULT-VALUE}).")
    private String topics = "";

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            defaultValue = EventTopics.SHIPPED_DEAD_LETTERS,
            description = "The topic of dead letters (default: ${DEFAULT-VALUE}).")
    private String deadLetterTopic = "";

    /** Throws {@link ParameterException} when {@code --topics} is no regular expression */
    public EventTopics topics() {
        try {
            return new EventTopics(Pattern.compile(topics), deadLetterTopic);
        } catch (PatternSyntaxException e) {
            throw UsageError.of(
                    command, "--topics: '" + topics + "' is no regular expression: " + e.getDescription() + ".");
        }
    }
}
