package io.outboxcdc.cli.status;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.arguments.TimeoutArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.delivery.audit.PublicationComparison;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.verdict.StatusObserver;
import io.outboxcdc.health.verdict.StatusRequest;
import io.outboxcdc.health.verdict.UnidentifiedPipeline;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.kafka.FirstContact;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ShellCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/** Samples a pipeline as the monitor does, and prints a verdict. */
@Command(
        name = "status",
        description = {
            "Shows whether the pipeline is healthy: connector, slot, lag, rate, dead letters and parked messages.",
            "Read-only. Needs the monitor's privileges, and answers sooner while a monitor runs."
        },
        footer = {"Example:", "  outboxctl status --watch"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:healthy", "1:could not check", "2:invalid arguments", "3:degraded or failing", "4:unknown"})
public final class StatusCommand extends PipelineCommand {

    private static final int SAMPLES_BEFORE_NOTICE = 10;

    private final Interruption interruption;

    @Mixin
    private ConnectorArgument connect = new ConnectorArgument(Access.READ);

    @Mixin
    private TimeoutArgument timeout = new TimeoutArgument();

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            description =
                    "Replication slot (default: the connector's). Without Kafka Connect, also the publication name.")
    private @Nullable String slot;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Outbox table, without Kafka Connect (default: public.outbox).")
    private @Nullable String table;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "How long to wait for the slot to catch up (default: 35s, and up to 3min if it advances rarely).")
    private @Nullable Duration wait;

    @Option(names = "--accept", paramLabel = "CODE", description = "PUBLICATION_ROW_FILTER, if the filter is intended.")
    private Set<String> accepted = Set.of();

    @Option(names = "--watch", description = "Print the status every few seconds until Ctrl-C.")
    private boolean watch;

    StatusCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        DatabaseAddress address = database.address();
        Map<String, String> client = new HashMap<>();
        if (kafka.areGiven()) {
            Properties given = timeout.applyTo(kafka.client());
            KafkaClients.withTimeout(given, FirstContact.timeout(given))
                    .forEach((key, value) -> client.put(key.toString(), value.toString()));
        }
        Optional<ConnectTarget> cluster =
                connect.isGiven() ? Optional.of(connect.target(Set.of(), client)) : Optional.empty();
        output.err().println("Observing " + address + " ...");
        StatusRequest request = new StatusRequest(
                address,
                cluster,
                client,
                connect.likelyName(),
                Optional.ofNullable(slot),
                Optional.ofNullable(table),
                timeout.value(),
                accepted);
        while (true) {
            try (StatusObserver observer = new StatusObserver(request)) {
                return observe(observer, request);
            } catch (UnidentifiedPipeline e) {
                interruption.endsInOrder();
                int exitCode = StatusReport.print(output, e);
                if (!watch || output.out().checkError() || interruption.await(StatusObserver.OUTAGE)) {
                    return exitCode;
                }
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(String.valueOf(e.getMessage()));
            }
        }
    }

    private int observe(StatusObserver observer, StatusRequest request) throws InterruptedException {
        interruption.endsInOrder();
        int exitCode = Interruption.EXIT_CODE;
        int samples = 0;
        boolean compared = false;
        Instant next;
        do {
            // The interval includes the sample, because the first one is slow.
            next = Instant.now().plus(StatusObserver.INTERVAL);
            Duration limit = watch ? Duration.ZERO : Objects.requireNonNullElse(wait, observer.defaultWait());
            if (!watch && ++samples == SAMPLES_BEFORE_NOTICE) {
                output.err()
                        .println(
                                "Waiting up to " + Words.duration(limit)
                                        + " for the slot to advance, which it does when the worker stores an offset (offset.flush.interval.ms) ...");
            }
            Optional<StatusObserver.Status> status = observer.sample(limit, wait == null);
            if (!watch) {
                AddressCheck.refuse(observer.misdirections().stream().findFirst());
            }
            if (status.isPresent()) {
                // The next status includes the result.
                compared = !compared && compareAfterChange(observer, request, status.get());
                if (compared) {
                    continue;
                }
                confirmBeforeReportingLoss(status.get(), request.connector());
                exitCode = StatusReport.print(output, status.get());
                if (!watch || output.out().checkError()) {
                    break;
                }
            }
        } while (!interruption.await(Duration.between(Instant.now(), next)));
        return exitCode;
    }

    /** Compares the rows that a changed publication may have omitted, and returns whether there were any. */
    private boolean compareAfterChange(StatusObserver observer, StatusRequest request, StatusObserver.Status status)
            throws InterruptedException {
        boolean compared = false;
        for (SlotStatus shard : status.slots()) {
            Optional<Long> since = shard.observation().comparisonDue();
            if (since.isPresent() && !request.kafka().isEmpty()) {
                output.err().println("The publication was changed. Comparing the outbox with Kafka ...");
                PublicationComparison comparison = new PublicationComparison(
                        request.database(),
                        shard.observation().connectorFacts().orElseThrow().pipeline(),
                        shard.expected().slot(),
                        request.kafka(),
                        new ProgressLog(output.err()));
                observer.compared(shard.expected(), comparison.since(since.get()));
                compared = true;
            }
        }
        return compared;
    }

    /** Another team's connector of the same name has an offset that fits no slot here. */
    private void confirmBeforeReportingLoss(StatusObserver.Status status, String connector) {
        boolean mismatch = status.slots().stream()
                .map(shard -> shard.finding().state())
                .anyMatch(state -> state == SlotState.OFFSET_GAP || state == SlotState.OFFSET_AHEAD);
        if (mismatch && !connect.name().equals(connector)) {
            throw new CommandFailure("Connector " + connect.name() + " reads this database, not " + connector
                    + ". Rerun the command with --connector " + ShellCommand.quoted(connect.name()) + ".");
        }
    }
}
