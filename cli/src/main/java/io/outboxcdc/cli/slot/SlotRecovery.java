package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.cli.verify.Arrivals;
import io.outboxcdc.cli.verify.Report;
import io.outboxcdc.cli.verify.Verification;
import io.outboxcdc.cli.verify.VerifyOptions;
import io.outboxcdc.cli.verify.VerifyProgress;
import io.outboxcdc.cli.verify.VerifyResult;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.monitor.core.Gap;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps of {@code slot recover}. It keeps no state: a rerun derives what is left from the database, Connect and Kafka. */
final class SlotRecovery {
    /** Covers the default {@code wal_sender_timeout}, after which the server disconnects a dead client. */
    private static final Duration SLOT_RELEASE = Duration.ofSeconds(70);

    private enum Need {
        NOTHING,
        RESUME,
        RECREATE
    }

    private record Plan(Redelivery redelivery, Redelivery.Rehearsal rehearsal, List<String> losses) {}

    private final Connection connection;
    private final PostgresAddress address;
    private final ConnectorArgument connector;
    private final VerifyOptions scope;
    private final CommandOutput output;
    private final String slot;
    private final List<MappedTable> tables;
    private final SlotDatabase database;
    private final SlotReport report;
    private final RecoveryRisks risks;

    SlotRecovery(
            Connection connection,
            PostgresAddress address,
            ConnectorArgument connector,
            VerifyOptions scope,
            CommandOutput output)
            throws SQLException {
        this.connection = connection;
        this.address = address;
        this.connector = connector;
        this.scope = scope;
        this.output = output;
        this.slot = scope.slots().get(0);
        this.tables = scope.tables().selected(connection);
        this.database = new SlotDatabase(
                connection, slot, tables.stream().map(MappedTable::id).toList());
        this.report = new SlotReport(output.text(), slot);
        this.risks = new RecoveryRisks(connection, scope.tables().pipeline());
    }

    int run(Optional<Instant> since, boolean acceptLoss, Confirmation confirmation)
            throws SQLException, InterruptedException {
        // The monitor recognizes a running recovery by this lock.
        Sql.lockSession(connection, "slot recover " + slot);
        Situation found = database.read(Optional.of(connector.read()));
        report.found(address, found);
        output.put("slot", slot);
        output.put("replayed", 0);
        SlotChange.refuse(slot, Guards.beforeRecovery(slot, found));
        Need need = need(found);
        if (need == Need.NOTHING) {
            output.say("Nothing to recover: the connector is reading the slot, and no event is known to be lost.");
            return output.finish("nothing-to-do", 0);
        }
        Optional<Plan> plan = need == Need.RECREATE ? Optional.of(plan(found, since)) : Optional.empty();
        if (plan.isEmpty()) {
            output.say("The slot is intact. Only the connector needs to be resumed.");
        }
        if (confirmation.isDryRun()) {
            output.say("Dry run: nothing was changed.");
            return output.finish("dry-run", 0);
        }
        plan.ifPresent(each -> requireAccepted(each, acceptLoss));
        confirmation.require();
        boolean duplicates = plan.isPresent() && recreate(since, acceptLoss);
        output.say("Resuming connector " + connector.name() + ".");
        connector.client().resume(connector.name());
        return verify(duplicates);
    }

    private Need need(Situation found) throws InterruptedException {
        Optional<Situation.Slot> usable = found.slot().filter(each -> !each.lost());
        Situation.Reader reader = found.reader().orElseThrow();
        if (usable.isEmpty() || found.server().owesEvents()) {
            return Need.RECREATE;
        }
        boolean running = reader.state().equals("RUNNING");
        // A slot that nobody reads is trusted only if an offset or its registration shows that it was not replaced.
        boolean continuous = reader.offset().isPresent()
                ? Gap.between(usable.get().confirmed(), reader.offset()).isEmpty()
                : usable.get().confirmed().equals(found.server().registered());
        if (running ? usable.get().reader().isEmpty() : !continuous) {
            return Need.RECREATE;
        }
        if (!running) {
            return Need.RESUME;
        }
        Tally tally = compare(new Report()).tally();
        if (tally.count(Kind.LOST) == 0 && tally.count(Kind.ON_THE_WAY) > 0) {
            throw new CommandFailure(
                    "Cannot tell yet whether " + tally.count(Kind.ON_THE_WAY) + " events are pending or lost: slot "
                            + slot + " has not confirmed them. Retry with a longer --wait. Nothing was changed.");
        }
        return tally.count(Kind.LOST) > 0 ? Need.RECREATE : Need.NOTHING;
    }

    private Plan plan(Situation found, Optional<Instant> since) throws SQLException, InterruptedException {
        SlotChange.refuse(slot, risks.blockers());
        Redelivery redelivery = new Redelivery(connection, slot, found.server().oldestOpen(), tables);
        Arrivals arrivals = new Arrivals(
                scope.client(), scope.tables().narrow(connection, scope.topics()), new VerifyProgress(output.text()));
        Instant start = since.orElse(Instant.parse("0001-01-01T00:00:00Z"));
        List<String> topics = redelivery.leaveOut(arrivals, start);
        Redelivery.Rehearsal rehearsal = redelivery.rehearse(start);
        report.sendsAgain(rehearsal, Optional.of(topics));
        List<String> losses = new ArrayList<>(risks.possibleLosses(slot, tables));
        since.ifPresent(time -> losses.add("events written before " + time + " are not replayed"));
        if (!rehearsal.refused().isEmpty()) {
            losses.add("the outbox rejects " + rehearsal.refused().size() + " events");
        }
        losses.forEach(loss -> output.say("  Possible loss (needs --accept-loss): " + loss + "."));
        output.put("planned", rehearsal.events());
        output.put("duplicates", rehearsal.repeats());
        output.put("possible_losses", losses);
        return new Plan(redelivery, rehearsal, losses);
    }

    private void requireAccepted(Plan plan, boolean acceptLoss) {
        if (!plan.losses().isEmpty() && !acceptLoss) {
            SlotChange.refuse(slot, List.of(String.join("; ", plan.losses()) + ". To proceed, pass --accept-loss."));
        }
    }

    /** Returns whether events that Kafka already had were replayed. */
    private boolean recreate(Optional<Instant> since, boolean acceptLoss) throws SQLException, InterruptedException {
        // From here on retention deletes nothing, and a rerun knows that the work is unfinished.
        database.registry().markReplayPending();
        Situation stopped = stopConnector();
        // The connector may have delivered more since the first plan.
        Plan plan = plan(stopped, since);
        requireAccepted(plan, acceptLoss);
        SlotChange change = new SlotChange(slot, database, () -> Optional.of(connector.read()), report);
        change.awaitOpenTransactions(connection);
        SlotChange.refuse(slot, Guards.unlessIdle(slot, database.read(Optional.of(connector.read()))));
        output.say("Deleting the connector's offsets.");
        connector.client().deleteOffsets(connector.name());
        Instant start = plan.rehearsal().earliest();
        Loss loss =
                plan.losses().isEmpty() ? Loss.NONE : new Loss(0, Optional.empty(), String.join("; ", plan.losses()));
        SlotChange.Replay replay =
                () -> plan.redelivery().perform(start, stopped.publication().orElseThrow(), address);
        output.put("replayed", change.apply(new Deed.Recreate(Optional.of(start)), stopped, loss, Optional.of(replay)));
        return plan.rehearsal().repeats() > 0;
    }

    private Situation stopConnector() throws SQLException, InterruptedException {
        output.say("Stopping connector " + connector.name() + ".");
        connector.client().stop(connector.name());
        long deadline = System.nanoTime() + SLOT_RELEASE.toNanos();
        while (true) {
            Situation now = database.read(Optional.of(connector.read()));
            List<String> problems = Guards.unlessIdle(slot, now);
            if (problems.isEmpty()) {
                return now;
            }
            if (System.nanoTime() > deadline) {
                SlotChange.refuse(slot, problems);
            }
            Thread.sleep(500);
        }
    }

    private int verify(boolean duplicates) throws InterruptedException {
        output.say("Verifying.");
        Report findings = new Report();
        VerifyResult result = compare(findings);
        boolean atLeastOnce = duplicates || !scope.tables().pipeline().requiresExactlyOnce();
        findings.print(output.text(), result, atLeastOnce);
        VerifyResult.Verdict verdict = result.verdict(atLeastOnce);
        output.put("verdict", verdict.text());
        output.put("lost", result.tally().count(Kind.LOST));
        return output.finish("recovered", verdict.exitCode());
    }

    private VerifyResult compare(Report findings) throws InterruptedException {
        return new Verification(scope, new VerifyProgress(output.text()), findings).run();
    }
}
