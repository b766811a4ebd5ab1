package io.outboxcdc.cli.tail;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.demo.ArrivedEvent;
import io.outboxcdc.cli.demo.EventReader;
import io.outboxcdc.cli.demo.LiveTable;
import io.outboxcdc.cli.topics.EventTopics;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** Shows what goes through a pipeline. */
@Command(
        name = "tail",
        description = {
            "Shows the events of a running pipeline as they arrive in Kafka, until Ctrl-C; of a dead letter the reason in"
                    + " place of the type. Payloads are not shown.",
            "The time is that of the record: when the connector read the event, unless the row's own time is published."
                    + " The last column says how many milliseconds it took from then until here, unless it was there before.",
            "Joins no consumer group; needs DESCRIBE and READ on the topics."
        })
public final class TailCommand implements Callable<Integer> {

    private static final Duration LOOK = Duration.ofMillis(100);

    private final Interruption interruption;
    private final Instant begin = Instant.now();
    private final ZoneId zone = ZoneId.systemDefault();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private PipelineArguments pipeline = new PipelineArguments();

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Option(names = "--from-beginning", description = "Begin with the oldest event that the topics hold.")
    private boolean fromBeginning;

    @Option(names = "--events", paramLabel = "N", description = "End after this many (default: at Ctrl-C).")
    private @Nullable Long events;

    @Spec
    private CommandSpec command = CommandSpec.create();

    TailCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (events != null && events < 1) {
            throw UsageError.of(command, "--events is " + events + "; give a number of at least 1.");
        }
        Properties client = kafka.client();
        EventTopics wanted = topics.topics(pipeline.read());
        PrintWriter out = command.commandLine().getOut();
        PrintWriter err = command.commandLine().getErr();
        LiveTable table = new LiveTable(out, LocalDate.now(zone));
        AtomicLong left = new AtomicLong(events == null ? Long.MAX_VALUE : events);
        try (EventReader reader = EventReader.start(client, wanted, fromBeginning, event -> {
            if (left.get() > 0) {
                table.print(LocalDateTime.ofInstant(event.recordTime(), zone), event, delay(event, Instant.now()));
                left.decrementAndGet();
            }
        })) {
            interruption.endsInOrder();
            err.printf(
                    "Reading %s of %s at %s; Ctrl-C ends it.%n",
                    fromBeginning ? "all events" : "new events (--from-beginning: all)",
                    wanted,
                    client.getProperty(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
            err.flush();
            // checkError() reports a closed pipe, as after head(1) exits.
            while (left.get() > 0 && !interruption.await(LOOK) && !out.checkError()) {
                reader.check();
            }
        } catch (EventReader.ReaderFailure e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
        return 0;
    }

    /** Not known of what was there before, nor when the clocks differ by more than the way took. */
    private OptionalLong delay(ArrivedEvent event, Instant now) {
        boolean wasThere = fromBeginning && event.recordTime().isBefore(begin);
        long millis = Duration.between(event.recordTime(), now).toMillis();
        return wasThere || millis < 0 ? OptionalLong.empty() : OptionalLong.of(millis);
    }
}
