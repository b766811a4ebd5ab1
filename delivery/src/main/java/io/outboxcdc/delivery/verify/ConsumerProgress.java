package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.topic.RecordView;
import io.outboxcdc.pipeline.kafka.FirstContact;
import io.outboxcdc.pipeline.kafka.GroupReader;
import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tells how far consumer groups are with one event.
 *
 * @param groups if empty, the groups that the login can see and that read the event's topic
 * @param inboxes the databases whose inboxes may have stored the event
 */
public record ConsumerProgress(List<String> groups, List<DatabaseAddress> inboxes) {
    private static final int MAX_GROUPS = 200;

    /** {@code state} is passed, not-reached or no-offset; or parked or waiting, if the group's inbox has not processed it. */
    public record Group(String group, String state) {}

    /** A source that cannot be read adds a note. */
    List<Group> read(Properties client, String id, List<RecordView> records, Consumer<String> notes)
            throws InterruptedException {
        if (records.isEmpty()) {
            return List.of();
        }
        Map<String, String> states = fromOffsets(client, records, notes);
        for (DatabaseAddress database : inboxes) {
            try (Connection connection = database.connect()) {
                for (TableName inbox : ParkedMessages.inboxes(connection)) {
                    readInbox(connection, inbox.related("message"), id, states, notes);
                }
            } catch (SQLException e) {
                notes.accept("Cannot read the inboxes of " + database + ": " + SqlErrors.firstLine(e));
            }
        }
        return states.entrySet().stream()
                .map(each -> new Group(each.getKey(), each.getValue()))
                .toList();
    }

    /** An inbox commits the offset of a message that it stores, so its state overrides the offset's. */
    private static void readInbox(
            Connection connection, TableName messages, String id, Map<String, String> states, Consumer<String> notes)
            throws SQLException {
        try {
            Sql.forEach(
                    connection,
                    "SELECT consumer, state FROM " + messages.sql() + " WHERE message_id = ?",
                    row -> states.put(row.getString(1), row.getString(2)),
                    id);
        } catch (SQLException e) {
            if (!SqlErrors.lacksPrivilege(e)) {
                throw e;
            }
            notes.accept(
                    "A group that has passed the event may have parked it in %1$s. To see that, run: GRANT SELECT (consumer, message_id, state) ON %1$s TO %2$s;"
                            .formatted(messages.sql(), Sql.text(connection, "SELECT quote_ident(current_user)")));
        }
    }

    private Map<String, String> fromOffsets(Properties client, List<RecordView> records, Consumer<String> notes)
            throws InterruptedException {
        Map<String, String> states = new TreeMap<>();
        Admin admin =
                Admin.create(GroupReader.settings(KafkaClients.withTimeout(client, FirstContact.timeout(client))));
        try {
            List<String> names = groups.isEmpty() ? visibleGroups(admin, notes) : groups;
            if (names.isEmpty()) {
                return states;
            }
            ListConsumerGroupOffsetsResult offsets = admin.listConsumerGroupOffsets(names.stream()
                    .distinct()
                    .collect(Collectors.toMap(name -> name, name -> new ListConsumerGroupOffsetsSpec())));
            for (String name : names) {
                try {
                    state(offsets.partitionsToOffsetAndMetadata(name).get(), records)
                            .or(() -> Optional.of("no-offset").filter(state -> !groups.isEmpty()))
                            .ifPresent(state -> states.put(name, state));
                } catch (ExecutionException e) {
                    notes.accept("Cannot read the offsets of group " + name + ". "
                            + (e.getCause() instanceof GroupAuthorizationException
                                    ? KafkaAcls.grant(
                                            client, List.of(KafkaAcls.rule("Describe", "group", List.of(name))))
                                    : e.getMessage()));
                }
            }
            return states;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static List<String> visibleGroups(Admin admin, Consumer<String> notes) throws InterruptedException {
        Optional<Collection<GroupListing>> all = KafkaClients.answer(
                admin.listGroups(ListGroupsOptions.forConsumerGroups()).all());
        if (all.map(found -> found.size() > MAX_GROUPS).orElse(true)) {
            notes.accept("Not all consumer groups were checked. Name the ones to check.");
        }
        return all.stream()
                .flatMap(Collection::stream)
                .map(GroupListing::groupId)
                .sorted()
                .limit(MAX_GROUPS)
                .toList();
    }

    /** Empty if the group has no offset in the records' topics. */
    private static Optional<String> state(Map<TopicPartition, OffsetAndMetadata> committed, List<RecordView> records) {
        if (committed.keySet().stream()
                .noneMatch(partition ->
                        records.stream().anyMatch(record -> record.topic().equals(partition.topic())))) {
            return Optional.empty();
        }
        boolean passed = records.stream().anyMatch(record -> {
            OffsetAndMetadata next = committed.get(new TopicPartition(record.topic(), record.partition()));
            return next != null && next.offset() > record.offset();
        });
        return Optional.of(passed ? "passed" : "not-reached");
    }
}
