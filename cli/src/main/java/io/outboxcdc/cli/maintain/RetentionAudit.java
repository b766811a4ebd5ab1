package io.outboxcdc.cli.maintain;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.common.KafkaException;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs one round of the audit before retention, which then deletes only the rows that the audit has compared. */
record RetentionAudit(DatabaseAddress database, KafkaArguments kafka, Consumer<String> warning) {

    private static final String NOT_COMPARED = "cannot compare the outbox with Kafka: ";

    /**
     * Returns the outboxes whose retention must wait for a later run.
     *
     * @param isExpected whether the arguments name Kafka Connect, so that an empty {@code connector} means that it was not read
     */
    Set<TableName> run(List<TableName> outboxes, Optional<Pipeline> connector, boolean isExpected)
            throws InterruptedException {
        if (!kafka.areGiven()) {
            return Set.of();
        }
        if (connector.isEmpty()) {
            warning.accept(NOT_COMPARED + (isExpected ? "the connector was not read." : "pass --connect-url."));
            return isExpected ? Set.copyOf(outboxes) : Set.of();
        }
        Pipeline pipeline = connector.get();
        Set<TableName> audited = outboxes.stream().filter(pipeline::isOutbox).collect(Collectors.toSet());
        if (pipeline.slot().isEmpty()) {
            warning.accept(NOT_COMPARED + "a config provider supplies slot.name.");
            return Set.of();
        }
        return audited.isEmpty() || mayDelete(pipeline, pipeline.slot().get()) ? Set.of() : audited;
    }

    private boolean mayDelete(Pipeline pipeline, String slot) throws InterruptedException {
        Properties client = kafka.client();
        try {
            kafka.requireOwn(database, OutboxTables.of(Optional.of(pipeline)), List.of(slot));
            new Audit(database, slot, Audit.SMALL_TABLE_BYTES)
                    .roundOfCommand(
                            pipeline,
                            () -> new KafkaTopicLog(ContentDigest.scanner(client, false), EventTopics.of(pipeline)));
            return true;
        } catch (SQLException | RuntimeException e) {
            // A failure must not stop maintenance, because writers need new partitions.
            warning.accept(NOT_COMPARED
                    + (e instanceof KafkaException cause ? KafkaClients.failure(client, cause) : Audit.describe(e)));
            return Audit.isImpossible(e);
        }
    }
}
