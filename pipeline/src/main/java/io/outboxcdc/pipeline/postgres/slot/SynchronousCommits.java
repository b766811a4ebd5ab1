package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.postgres.StandbyNames;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Whom a server's commits wait for. PostgreSQL takes any replication client that {@code synchronous_standby_names} matches for a
 * standby, and a connector confirms only when it flushes its offsets.
 *
 * @param byDefault whether {@code synchronous_commit} makes a session wait unless it opts out
 * @param longestWaitSeconds empty if no commit waits, or the login may not see it
 * @param senders the streaming clients
 */
public record SynchronousCommits(
        StandbyNames names, boolean byDefault, OptionalDouble longestWaitSeconds, List<Sender> senders) {

    public static final SynchronousCommits NONE =
            new SynchronousCommits(StandbyNames.parse(""), false, OptionalDouble.empty(), List.of());

    private static final String SETTING = "synchronous_standby_names";

    private static final Set<String> BACKUP_TOOLS = Set.of("pg_basebackup", "pg_receivewal");

    /** Far more than a working standby or subscription takes. */
    private static final double SLOW_SECONDS = 5;

    /**
     * A row of {@code pg_stat_replication}.
     *
     * @param slot empty text without a slot
     * @param syncState empty text if the login may not see it
     */
    public record Sender(String application, String slot, boolean logical, String syncState, double flushLagSeconds) {

        boolean isConnector() {
            return application.equals(StandbyNames.CONNECTOR);
        }
    }

    /** Why commits wait, and what to do about it. Both are full sentences. */
    public record Delay(String cause, String step) {}

    /** Empty while commits wait only for connected clients that are meant to be synchronous. */
    public Optional<Delay> delay() {
        if (!byDefault && longestWaitSeconds.isEmpty()) {
            return Optional.empty();
        }
        return waitFor("the connector", Sender::isConnector)
                .or(() -> waitFor("the client", this::isSlowByAccident))
                .or(this::waitForAbsentStandby);
    }

    /** An error only if commits wait, or will, for a connector. Deploying one makes no other delay worse. */
    public Optional<Problem> finding() {
        if (!names.matches(StandbyNames.CONNECTOR)) {
            return delay().map(found -> Problem.warning(SETTING, "server", found.cause(), found.step()));
        }
        String risk = SETTING + " also matches the connector, so commits to any table %s wait for its offset flushes";
        return Optional.of(delay().map(found -> Problem.error(SETTING, "server", found.cause(), found.step()))
                .orElseGet(() -> byDefault && standbys().size() < names.required()
                        ? Problem.error(SETTING, "server", risk.formatted("will"), nameTheStandbys())
                        : Problem.warning(SETTING, "server", risk.formatted("can"), nameTheStandbys())));
    }

    private Optional<Delay> waitFor(String who, Predicate<Sender> kind) {
        return senders.stream()
                .filter(kind.and(this::isNeeded))
                .findFirst()
                .map(sender -> new Delay(
                        "Commits to any table wait for " + who + " of slot " + sender.slot() + ", because " + SETTING
                                + " matches its application name, " + sender.application() + ".",
                        release(nameTheStandbys())));
    }

    /** A stalled connector disconnects, and commits that waited for it then hang. */
    private Optional<Delay> waitForAbsentStandby() {
        if (longestWaitSeconds.orElse(0) < SLOW_SECONDS || candidates().size() >= names.required()) {
            return Optional.empty();
        }
        return Optional.of(new Delay(
                "Commits to any table hang, because " + SETTING + " requires "
                        + Words.count(names.required(), "standby") + " and "
                        + candidates().size() + " can confirm.",
                release("Start the missing standby or subscription.")));
    }

    /** A subscription that only {@code *} matches may be meant to be synchronous, so it counts only if it is slow. */
    private boolean isSlowByAccident(Sender sender) {
        return sender.logical()
                && !names.lists(sender.application())
                && longestWaitSeconds.isPresent()
                && Math.max(longestWaitSeconds.getAsDouble(), sender.flushLagSeconds()) >= SLOW_SECONDS;
    }

    /** In a quorum, the fastest clients confirm, so a slow one matters only if the others are too few. */
    private boolean isNeeded(Sender sender) {
        long others = standbys().stream().filter(other -> !other.equals(sender)).count();
        return sender.syncState().equals("sync") || (sender.syncState().equals("quorum") && others < names.required());
    }

    /** The clients that can confirm a commit. One that has never confirmed a position is asynchronous, whatever its name. */
    private List<Sender> candidates() {
        return senders.stream()
                .filter(sender -> names.matches(sender.application()))
                .filter(sender -> !sender.syncState().equals("async"))
                .toList();
    }

    private List<Sender> standbys() {
        return candidates().stream().filter(sender -> !sender.isConnector()).toList();
    }

    /** The clients that are meant to be synchronous: those that the setting names, and the standbys that {@code *} matches. */
    private List<String> intended() {
        return standbys().stream()
                .filter(sender -> names.lists(sender.application())
                        || (!sender.logical() && !BACKUP_TOOLS.contains(sender.application())))
                .map(Sender::application)
                .toList();
    }

    private String nameTheStandbys() {
        return intended().size() < names.required()
                ? "Start the missing standby, then list only the standbys' application names in " + SETTING
                        + ", without *."
                : "List only the standbys in " + SETTING + ": " + String.join(", ", intended())
                        + ", and any that is not connected now. " + statements();
    }

    /** Only a delay justifies the offer to require fewer standbys. */
    private String release(String step) {
        return intended().size() < names.required()
                ? step + " " + new DestructiveStep(Evidence.commitsWait()).requireFewerStandbys(statements())
                : step;
    }

    /** Keeps the names that are listed, so that an absent standby is synchronous again when it returns. */
    private String statements() {
        List<String> listed = Stream.concat(names.names().stream(), intended().stream())
                .filter(name -> !name.equals("*") && !name.equalsIgnoreCase(StandbyNames.CONNECTOR))
                .distinct()
                .toList();
        StandbyNames wanted =
                new StandbyNames(Math.min(names.required(), intended().size()), listed, names.quorum());
        return "Unless Patroni or your provider manages the setting, run as a superuser:\nALTER SYSTEM SET " + SETTING
                + " = " + DestructiveStep.literal(wanted.text()) + ";\nSELECT pg_reload_conf();";
    }
}
