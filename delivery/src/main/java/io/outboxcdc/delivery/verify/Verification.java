package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import org.apache.kafka.common.KafkaException;

import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compares the outbox with Kafka, for {@code verify}, {@code find} and the end of a recovery. The first {@link VerificationPass}
 * may skip older records to save time. If those could change its result, a second pass reads all records. It has no state, but
 * each pass restarts the sink and fills it on the caller's thread, so run one verification at a time.
 *
 * @param ignoresCheckpoints whether to use the audit's checkpoints neither as a starting point nor as proof of delivery
 */
public record Verification(VerifyOptions options, ProgressLog progress, FindingSink sink, boolean ignoresCheckpoints) {

    /** Throws {@link CannotVerifyException} if the outbox or Kafka cannot be read. */
    public VerifyResult run() throws InterruptedException {
        return runPasses(Optional.empty(), Focus.ALL);
    }

    /** Like {@link #run()}, and also reports the events whose rows were lost in these failovers or restores. */
    public VerifyResult run(List<Divergence> divergences) throws InterruptedException {
        AbandonedEvents abandoned = new AbandonedEvents(divergences);
        FindingSink both = FindingSink.both(sink, abandoned);
        VerifyResult result = new Verification(options, progress, both, ignoresCheckpoints).run();
        abandoned.events().forEach(event -> sink.abandoned(event.id(), event.place()));
        Stream<String> note = abandoned.note(options.wholeTable()).stream();
        return result.withNotes(Stream.concat(result.notes().stream(), note).toList());
    }

    /** Compares only the rows that meet a condition. */
    public VerifyResult runOn(Function<MappedTable, String> rows) throws InterruptedException {
        return runPasses(Optional.empty(), new Focus(rows, Map.of(), Instant.MIN, List.of(), Optional.empty()));
    }

    /** Compares only some rows, because a recovery has found the events of all others. The focus may use its temporary tables. */
    public VerifyResult runOnRest(Connection recoverySession, Focus rest) throws InterruptedException {
        return runPasses(Optional.of(recoverySession), rest);
    }

    private VerifyResult runPasses(Optional<Connection> recoverySession, Focus focus) throws InterruptedException {
        boolean looksForCheckpoint = !ignoresCheckpoints && focus.equals(Focus.ALL);
        VerificationPass.Result first = pass(recoverySession, focus, looksForCheckpoint);
        if (!first.needsAllRecords()) {
            return first.report();
        }
        progress.say("comparing once more, with all records");
        return new Verification(options.withAllRecords(), progress, sink, ignoresCheckpoints)
                .pass(recoverySession, focus.withAllRecords(), /* looksForCheckpoint= */ false)
                .report();
    }

    /** Connects, and runs one pass. With {@code looksForCheckpoint}, the audit's checkpoints decide the focus instead. */
    private VerificationPass.Result pass(Optional<Connection> recoverySession, Focus given, boolean looksForCheckpoint)
            throws InterruptedException {
        sink.restart();
        try (OutboxDatabase database = new OutboxDatabase(options, progress, recoverySession);
                KafkaTopicLog log = new KafkaTopicLog(
                        ContentDigest.scanner(options.client(), options.readUncommitted()),
                        options.topics(),
                        options.grace(),
                        progress)) {
            Connection connection = database.connection();
            Focus focus = looksForCheckpoint ? Focus.fromCheckpoint(connection, options, log) : given;
            // The audit's evidence explains absent records. A pass that skips records leaves that to the second pass.
            AuditEvidence audit = focus.skipsRecords()
                    ? AuditEvidence.none()
                    : AuditEvidence.read(connection, options.tables(), options.slots(), log, !ignoresCheckpoints);
            return new VerificationPass(options, log, focus, audit, recoverySession.isPresent())
                    .run(database, sink, progress);
        } catch (SQLException e) {
            throw new CannotVerifyException("Cannot read the outbox: " + SqlErrors.firstLine(e), e);
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(options.client(), e), e);
        } catch (UncheckedIOException e) {
            throw new CannotVerifyException(e.getMessage() + " Choose another directory with --temp-folder.", e);
        }
    }
}
