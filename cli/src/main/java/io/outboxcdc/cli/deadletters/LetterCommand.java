package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.operations.redrive.Corrections;
import io.outboxcdc.operations.redrive.Followers;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.operations.redrive.StagedLetters;
import io.outboxcdc.operations.replay.Arrivals;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/** The options and connections that all dead-letter commands share. */
@Command(exitCodeListHeading = "Exit codes:%n")
abstract class LetterCommand extends PipelineCommand {

    @Mixin
    private PipelineArguments pipeline;

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Outbox table (default: all tables of the connector, or public.outbox).")
    private List<String> tables = new ArrayList<>();

    LetterCommand(Access access) {
        this.pipeline = new PipelineArguments(access);
    }

    /** Checks the arguments before anything is contacted. */
    abstract void validate();

    abstract int run(LetterSource source) throws SQLException, InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        validate();
        DatabaseAddress address = database.address();
        Properties client = kafka.client();
        OutboxTables outbox = new OutboxTables(pipeline.read(), tables);
        kafka.requireOwn(address, outbox, outbox.pipeline().slot().stream().toList());
        EventTopics names = topics.topics(outbox.connector());
        if (names.deadLetters().isEmpty()) {
            Optional<String> doubt = doubt(outbox, Set.of());
            if (doubt.isPresent()) {
                output.advise("Cannot read the dead letters: " + doubt.get() + ". Run outboxctl doctor.");
                return output.finish("undecided", 4);
            }
            output.say("The connector has no dead-letter topic. To read a former one, pass --dead-letter-topic.");
            return output.finish("nothing-to-do", 0);
        }
        boolean changesData = pipeline.access() == Access.CHANGE;
        try (Connection connection = changesData ? address.connectWithOwnSession() : address.connect()) {
            List<MappedTable> selected = tables(outbox, connection);
            if (changesData) {
                pipeline.requireUpgraded(connection, outbox);
            }
            KafkaClients.check(client);
            try (TopicScanner scanner = new TopicScanner(client)) {
                return run(new LetterSource(
                        connection,
                        scanner,
                        outbox,
                        selected,
                        names.expanded(scanner.topics()),
                        new ProgressLog(output.err())));
            }
        } catch (Corrections.InvalidException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        } catch (KafkaException e) {
            throw new CommandFailure(KafkaClients.failure(client, e), e);
        } catch (SQLException e) {
            throw new OperationException(address, e, "Use a member of the role that owns the outbox.");
        }
    }

    Arrivals arrivals(LetterSource source) {
        return new Arrivals(
                source.connection(), source.outbox(), source.topics(), Optional.of(kafka.client()), output::say);
    }

    List<MappedTable> tables(OutboxTables outbox, Connection connection) throws SQLException {
        return outbox.selected(connection);
    }

    /** Why the topics that are read may lack dead letters. */
    Optional<String> doubt(OutboxTables outbox, Set<String> existingTopics) {
        return topics.namesDeadLetterTopic()
                ? Optional.empty()
                : outbox.pipeline().chain().deadLetterDoubt(existingTopics);
    }

    /** Reports the events that were held after the resolved dead letters, and are still undelivered. */
    void reportStillHeld(Followers.Remaining remaining) {
        output.put("still_held", remaining.events());
        if (remaining.letters() > 0) {
            output.say("Still held: " + remaining.events() + ", including " + remaining.letters()
                    + " that became dead letters. Run outboxctl deadletters list.");
        } else if (remaining.events() > 0) {
            output.say("Still held: " + remaining.events() + ". Run outboxctl status to see why.");
        }
    }

    /** Prints the selection, and returns its size. */
    long report(LetterSource source, StagedLetters.Selected selected) {
        output.put("selected", selected.count());
        output.put("reasons", selected.reasons());
        output.say("Selected %s of %s %s."
                .formatted(
                        selected.count(),
                        Words.count(selected.unresolved(), "unresolved dead letter"),
                        source.scope()));
        selected.reasons().forEach((reason, count) -> output.say("  " + reason + ": " + count));
        return selected.count();
    }
}
