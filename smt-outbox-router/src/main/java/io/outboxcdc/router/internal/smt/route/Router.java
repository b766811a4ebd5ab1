package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.Change;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;

import java.time.Clock;
import java.util.Map;
import java.util.Optional;

/** The routing core: a change record in, a verdict out. It sends and stores nothing, and asks only its two catalogs. Thread-safe. */
public final class Router {

    private final Settings settings;
    private final Clock clock;
    private final TopicCatalog topics;
    private final ChangeReader reader;
    private final EventRules rules;
    private final BrokerMessages broker;

    public Router(Settings settings, Clock clock, SourceCatalog source, TopicCatalog topics) {
        this.settings = settings;
        this.clock = clock;
        this.topics = topics;
        reader = new ChangeReader(settings, source);
        rules = new EventRules(settings, clock, topics);
        broker = new BrokerMessages(settings.broker());
    }

    /**
     * Reads a record and decides about it.
     *
     * @throws DataException if the record looks like a change of the outbox and cannot be read as one
     */
    public Verdict decide(ConnectRecord<?> record) {
        Change change = reader.read(record);
        if (change instanceof OutboxEvent event) {
            return decide(event);
        }
        if (change instanceof Change.Refused refused) {
            return new Verdict.DeadLetter(refused);
        }
        return change instanceof Change.OfOutbox other ? new Verdict.Drop(other) : new Verdict.PassThrough();
    }

    /** Even a bug in the rules produces a dead letter, so that one row cannot block later ones. */
    public Verdict decide(OutboxEvent event) {
        try {
            return broker.adapt(event, rules.evaluate(event));
        } catch (RuntimeException | StackOverflowError e) {
            return new Verdict.DeadLetter(Change.Refused.unexpected(event, e));
        }
    }

    /**
     * Builds the dead letter for a verdict.
     *
     * @param masking what a later transform might have masked, which the letter omits
     * @param offset the change's source offset, which may name its server
     */
    public DeadLetterRecord deadLetter(Verdict.DeadLetter verdict, Masking masking, Map<String, ?> offset) {
        Optional<String> origin = verdict.event().database().flatMap(name -> LetterOrigin.of(name, offset));
        return DeadLetterRecord.of(verdict, masking, origin, settings, topics, clock.millis());
    }
}
