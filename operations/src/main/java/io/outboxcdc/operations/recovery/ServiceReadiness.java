package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Misdirection;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds what would stop the recovery service, from its start on and while the slot is intact. Not thread-safe. */
final class ServiceReadiness {

    /** The checks log in to the database, Kafka and the worker's server, so they are rare. */
    private static final Duration WHILE_READY = Duration.ofMinutes(10);

    private static final Duration WHILE_BLOCKED = Duration.ofSeconds(15);

    private static final String COULD_NOT = "This service could not recover the slot: ";

    private final RecoveryOptions options;
    private Optional<String> obstacle = Optional.empty();
    private List<Problem> limits = List.of();
    private long nextCheck = System.nanoTime();

    ServiceReadiness(RecoveryOptions options) {
        this.options = options;
    }

    void checkIfDue(Connection connection, RecoveryTarget target, SlotContext found) throws SQLException {
        if (System.nanoTime() - nextCheck < 0) {
            return;
        }
        obstacle = target.misdirection(connection).map(Misdirection::message);
        if (obstacle.isEmpty()) {
            obstacle = target.versions(connection).problem().map(COULD_NOT::concat);
        }
        if (obstacle.isEmpty()) {
            obstacle = preflight(new RecoveryPreflight(connection, target, found));
            limits = new RecoveryReadiness(connection, target.scope().tables().pipeline())
                    .findings().stream()
                            .filter(finding -> finding.code().matches("RECOVERY_NEEDS_OPERATOR|RECOVERY_ORDER"))
                            .toList();
        }
        nextCheck = System.nanoTime() + (obstacle.isEmpty() ? WHILE_READY : WHILE_BLOCKED).toNanos();
    }

    /** Why no recovery would work. */
    Optional<String> obstacle() {
        return obstacle;
    }

    /** Sentences about the recoveries that would need an operator, or empty text. */
    String limits() {
        return limits.stream()
                .map(limit -> " [" + limit.code() + "] " + limit.cause() + ".")
                .collect(Collectors.joining());
    }

    /** The same sentences, if any of them is about more than the order of a replay. */
    Optional<String> needsOperator() {
        boolean refuses = limits.stream().anyMatch(limit -> limit.code().equals(RecoveryReadiness.NEEDS_OPERATOR));
        return refuses ? Optional.of(limits().strip()) : Optional.empty();
    }

    private Optional<String> preflight(RecoveryPreflight preflight) throws SQLException {
        return preflight.ownProblems(options).stream()
                .map(Words::sentence)
                .reduce((first, second) -> first + " Also, " + second)
                .map(COULD_NOT::concat);
    }
}
