package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.schema.InstalledNames;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.OutboxName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a missing or wrong {@code outbox.name}. So much follows from it that the advice of the other checks would mislead. */
final class NameReview {

    private static final String OBJECT = "setting " + OutboxName.OPTION;

    private NameReview() {}

    static Optional<Problem> finding(Map<String, String> settings, Optional<DatabaseAddress> database) {
        if (!Pipeline.of(settings).usesOutboxConnector()) {
            return Optional.empty();
        }
        if (OutboxName.isForgottenIn(settings)) {
            return Optional.of(
                    Problem.error(OutboxName.OPTION, OBJECT, "the file names no outbox", OutboxName.HOW_TO_SET));
        }
        // With a slot or login of its own, a connector can read an outbox of any name.
        if (Stream.of("slot.name", "database.user").anyMatch(settings::containsKey)) {
            return Optional.empty();
        }
        return OutboxName.in(settings)
                .flatMap(name -> database.flatMap(address -> compare(name.name(), settings, address)));
    }

    private static Optional<Problem> compare(String name, Map<String, String> settings, DatabaseAddress address) {
        try (Connection connection = address.connect()) {
            List<String> installed = InstalledNames.ofOutboxes(connection);
            if (!connection.getCatalog().equals(settings.get("database.dbname"))
                    || installed.isEmpty()
                    || installed.contains(name.replace('_', '-'))) {
                return Optional.empty();
            }
            return Optional.of(Problem.error(
                    OutboxName.OPTION,
                    OBJECT,
                    "database " + connection.getCatalog() + " has no outbox named " + name,
                    "Set " + OutboxName.OPTION + " to " + String.join(" or ", installed)
                            + ", or install that outbox with outboxctl schema apply --name."));
        } catch (SQLException reportedByDatabaseReview) {
            return Optional.empty();
        }
    }
}
