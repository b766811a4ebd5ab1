package io.outboxcdc.cli.tail;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.TopicFollower;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** Shows the events of a pipeline. */
@Command(
        name = "tail",
        description = {
            "Shows events as they arrive in Kafka. For a dead letter, the type column shows the reason.",
            "The time is the record's timestamp. The last column is the latency from that time, for new events.",
            "Joins no consumer group. Needs DESCRIBE and READ on the topics."
        },
        footer = {"Example:", "  outboxctl tail --since 1h --aggregate-id 42 --payload --exit"})
public final class TailCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STALL = Duration.ofMinutes(1);

    private final Interruption interruption;

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private PipelineArguments pipeline = new PipelineArguments(Access.READ);

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Mixin
    private TailFilter filter = new TailFilter();

    @Mixin
    private CommandOutput output = new CommandOutput();

    @Option(names = "--from-beginning", description = "Start with the oldest event in the topics.")
    private boolean fromBeginning;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start at this record time: 2026-11-30T12:00:00Z, or 1h for an hour ago.")
    private @Nullable Instant since;

    @Option(
            names = "--exit",
            description = "Exit at the current end of the topics. Implies --from-beginning unless --since is given.")
    private boolean exit;

    @Option(names = "--events", paramLabel = "N", description = "Exit after this many events (default: at Ctrl-C).")
    private long events = Long.MAX_VALUE;

    @Option(
            names = {"--payload", "--payloads"},
            description = "Show payloads; binary ones as Base64.")
    private boolean payloads;

    @Option(names = "--headers", description = "Show each event's headers. JSON output always has them.")
    private boolean headers;

    TailCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (events < 1) {
            throw new UsageError("--events is " + events + "; it must be at least 1.");
        }
        if (fromBeginning && since != null) {
            throw new UsageError("pass either --since or --from-beginning.");
        }
        Properties client = kafka.client();
        Optional<Pipeline> connector = pipeline.readForAnyDatabase();
        Pipeline model = OutboxTables.of(connector).pipeline();
        EventTopics wanted = filter.narrow(topics.topics(connector), model);
        Optional<Instant> start = Optional.ofNullable(since == null && (fromBeginning || exit) ? Instant.EPOCH : since);
        EventPrinter printer = new EventPrinter(output.out(), output.isJson(), payloads, headers, start.isPresent());
        try (TopicFollower follower = TopicFollower.matching(client, wanted::contains, start)) {
            interruption.endsInOrder();
            String brokers = client.getProperty(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
            output.err().println(announcement(wanted, brokers));
            interruption.breakingOff(() -> follow(follower, printer, wanted, typeHeader(model)));
        } catch (InterruptException e) {
            Thread.interrupted();
            throw new InterruptedException();
        } catch (KafkaException e) {
            throw new CommandFailure(KafkaClients.failure(client, e), e);
        }
        return 0;
    }

    String announcement(EventTopics wanted, String brokers) {
        boolean history = since != null || fromBeginning || exit;
        boolean endsByItself = exit || events != Long.MAX_VALUE;
        return "Reading " + (history ? "events" : "new events") + " from " + wanted + " at " + brokers + "."
                + (history ? "" : " Add --from-beginning for earlier ones.")
                + (endsByItself ? "" : " Press Ctrl-C to stop.");
    }

    private void follow(TopicFollower follower, EventPrinter printer, EventTopics wanted, String typeHeader) {
        BooleanSupplier atEnd = exit ? follower.markEnd() : () -> false;
        long lastRecordNanos = System.nanoTime();
        long left = events;
        // checkError() reports a closed pipe, as after head(1).
        while (left > 0
                && !atEnd.getAsBoolean()
                && !interruption.isRequested()
                && !output.out().checkError()) {
            for (ConsumerRecord<byte[], byte[]> record : follower.poll(POLL)) {
                ArrivedEvent event = ArrivedEvent.of(record, typeHeader, System.nanoTime());
                if (left > 0 && isShown(event, wanted)) {
                    printer.print(record, event);
                    left--;
                }
                lastRecordNanos = System.nanoTime();
            }
            if (exit && System.nanoTime() - lastRecordNanos > STALL.toNanos()) {
                throw new CommandFailure(
                        "Kafka returned no records for " + STALL.toSeconds() + " s. The output is incomplete.");
            }
        }
    }

    private boolean isShown(ArrivedEvent event, EventTopics wanted) {
        boolean unrelated = wanted.origin() == EventTopics.Origin.ANY
                && event.idText().isEmpty()
                && event.deadLetterReason().isEmpty();
        return !unrelated && (since == null || !event.recordTime().isBefore(since)) && filter.matches(event);
    }

    private static String typeHeader(Pipeline model) {
        Router router = model.routers().get(0);
        return router.options()
                .text("event.type.header")
                .or(() -> router.placements().stream()
                        .filter(placed -> placed.target().equals("header")
                                && router.candidates(ColumnRole.EVENT_TYPE).contains(placed.column()))
                        .map(Router.Placement::name)
                        .findFirst())
                .orElse(router.options().flag("cloudevents.headers", false) ? "ce_type" : ArrivedEvent.TYPE_HEADER);
    }

    /** Which events {@code tail} shows. An event must match every option, and any value of a repeated option. */
    static final class TailFilter {
        @Option(names = "--id", paramLabel = "ID", description = "Only this event; repeatable.")
        private List<String> ids = new ArrayList<>();

        @Option(
                names = "--aggregate-type",
                paramLabel = "TYPE",
                description = "Only the topic of this aggregate type; repeatable.")
        private List<String> aggregateTypes = new ArrayList<>();

        @Option(
                names = {"--aggregate-id", "--key"},
                paramLabel = "KEY",
                description = "Only events with this key; repeatable.")
        private List<String> keys = new ArrayList<>();

        @Option(
                names = "--event-type",
                paramLabel = "TYPE",
                description = "Only events with this event type header; repeatable.")
        private List<String> eventTypes = new ArrayList<>();

        @Option(names = "--dead-letters", description = "Only dead letters.")
        private boolean deadLetters;

        EventTopics narrow(EventTopics topics, Pipeline pipeline) {
            if (aggregateTypes.isEmpty()) {
                return deadLetters ? topics.only(Set.of()) : topics;
            }
            if (deadLetters) {
                throw new UsageError(
                        "--aggregate-type selects event topics and cannot be combined with --dead-letters.");
            }
            Set<String> names = new TreeSet<>();
            for (Router router : pipeline.routers()) {
                aggregateTypes.stream()
                        .flatMap(type -> router.topicOf(type).stream())
                        .forEach(topic -> names.addAll(EventTopics.renamed(pipeline, topic)));
            }
            return new EventTopics(topics.only(names).events(), Set.of(), EventTopics.Origin.GIVEN);
        }

        boolean matches(ArrivedEvent event) {
            boolean sameUuid =
                    event.id().isPresent() && ids.stream().map(EventId::parse).anyMatch(event.id()::equals);
            return (sameUuid || matches(ids, event.idText()))
                    && matches(keys, event.key())
                    && matches(eventTypes, event.eventType());
        }

        private static boolean matches(List<String> wanted, Optional<String> value) {
            return wanted.isEmpty() || value.filter(wanted::contains).isPresent();
        }
    }
}
