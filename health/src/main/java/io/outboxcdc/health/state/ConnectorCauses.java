package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.check.finding.ExclusionSteps;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.postgres.LoginFailure;

import java.util.Optional;

/** Explains a slot's state by its connector. */
final class ConnectorCauses {

    static final String DECODING = "the server is decoding a large transaction or old WAL";

    private ConnectorCauses() {}

    /** Why a slot has no client. The {@code lead} says that it has none. */
    record Inactivity(String lead, String why) {

        private Inactivity(String why) {
            this("the slot is inactive: ", why);
        }

        String describe() {
            return lead + why;
        }
    }

    static Inactivity whyInactive(Observation sample) {
        if (sample.isSlotReleased()) {
            return new Inactivity(
                    "the connector has disconnected until it can deliver again: ",
                    sample.reported().isHalted()
                            ? "it is " + sample.reported().connector()
                            : whyNothingIsConfirmed(sample));
        }
        if (!sample.connector().isWatched()) {
            return new Inactivity("no client is connected");
        }
        if (sample.otherSlot().isPresent()) {
            return new Inactivity(readsAnother(sample));
        }
        String name = name(sample);
        if (sample.isKafkaDown() && !sample.reported().isHalted()) {
            return new Inactivity(
                    "the slot is inactive, since ",
                    "no connector runs without Kafka: " + sample.kafkaFailure().orElse(""));
        }
        if (sample.connectFailure().isPresent()) {
            return new Inactivity(
                    "the slot is inactive, and ",
                    "Kafka Connect cannot be queried: "
                            + sample.connectFailure().get());
        }
        Optional<ConnectorFacts> found = sample.connectorFacts();
        if (found.isEmpty()) {
            return new Inactivity("there is no connector " + name);
        }
        return new Inactivity(sample.waitReason()
                .or(() -> whyNoConnection(sample))
                .filter(reason -> found.get().reported().isRunning())
                .map(reason -> "connector " + name + " is RUNNING, but " + reason)
                .orElseGet(() -> why(name, found.get())));
    }

    static String howToStart(Observation sample) {
        String start = "Get the connector running; until then the server keeps all WAL for it.";
        if (sample.reported().isHalted()) {
            // Without a registration, the database cannot record that a replay is pending.
            return "Get the connector running: find out why it was stopped or paused, then run outboxctl resume."
                    + (sample.registration().isEmpty() ? " " + ExclusionSteps.UNLESS_EXCLUDED : "");
        }
        if (sample.pointsToKafka()) {
            return "Check the Kafka brokers first, then get the connector running; until then the server keeps all WAL for it.";
        }
        if (sample.reported().awaitsWorker()) {
            return ReportedState.AWAIT_WORKER;
        }
        if (sample.reported().lacksTasks()) {
            return ReportedState.CHECK_ADVERTISED;
        }
        if (sample.reported().isRunning()
                && !sample.isSlotActive()
                && whyNoConnection(sample).isPresent()) {
            return LoginFailure.NO_CONNECTION.connectorAdvice();
        }
        boolean deleted = sample.connector() instanceof ConnectorView.Absent;
        return deleted
                ? start + " Run outboxctl deploy. If the pipeline is retired, outboxctl slot drop "
                        + sample.expected().slot() + " shows what dropping its slot would lose."
                : start;
    }

    /** Adds to the finding of a slot that flows why Connect does not report its connector as running, and the remedy. */
    static StateFinding withStatus(StateFinding finding, Observation sample) {
        ReportedState state = sample.reported();
        Optional<ConnectorFacts> connector = sample.connectorFacts();
        if (connector.isEmpty() || !finding.state().flows() || state.isRunning() || state.isHalted()) {
            return finding;
        }
        String next = state.taskRuns()
                ? ConnectorFacts.restartAloneAdvice(connector.get().name())
                : "Check whether another client reads the slot. " + howToStart(sample);
        return new StateFinding(
                finding.state(),
                finding.cause() + "; but " + state.whyNotRunning(name(sample)),
                Steps.after(next, finding.steps()));
    }

    private static Optional<String> whyNoConnection(Observation sample) {
        return sample.publication().flatMap(facts -> facts.catalog().whyNoConnection());
    }

    private static String why(String name, ConnectorFacts connector) {
        if (!connector.reported().isRunning()) {
            return connector.reported().whyNotRunning(name);
        }
        return "connector " + name + " reports RUNNING, but its task has no connection: "
                + connector
                        .offset()
                        .reason()
                        .map(why -> "it cannot read its offset from Kafka (" + why + ")")
                        .orElse("the task cannot start, or its worker has left and Connect waits up to"
                                + " scheduled.rebalance.max.delay.ms for it");
    }

    static String whyNothingIsConfirmed(Observation sample) {
        Optional<ConnectorFacts> connector = sample.connectorFacts();
        if (sample.otherSlot().isPresent()) {
            return readsAnother(sample) + ", and this slot's client is not monitored";
        }
        if (sample.isKafkaDown()) {
            return sample.kafkaFailure().orElse("");
        }
        if (sample.waitsForDecoding()) {
            return DECODING + ", and nothing can be confirmed until it finishes";
        }
        if (connector.isPresent() && connector.get().offset().reason().isPresent()) {
            return "Kafka Connect does not return the stored offset ("
                    + connector.get().offset().reason().get() + "), so check Kafka first";
        }
        if (sample.isSlotReleased()) {
            return "its queue is full, because the broker, a topic or the schema registry accepts no records"
                    + (connector.isEmpty() ? ", or the connector is paused or publishes a recovery's events" : "");
        }
        if (!sample.expected().isReadByConnector()) {
            return "it does not process what the server sends";
        }
        // With the outbox's counters, a slot counts as stalled only if events wait.
        if (connector.filter(ConnectorFacts::lacksHeartbeats).isPresent()
                && sample.publication().flatMap(PublicationFacts::writes).isEmpty()) {
            return whyNoHeartbeats(sample);
        }
        if (sample.connectFailure().isPresent()) {
            return "Kafka Connect cannot be queried: " + sample.connectFailure().get();
        }
        return sample.heartbeatsArrive()
                ? "its heartbeats reach Kafka, but its position does not advance: an event topic rejects writes"
                        + (followsKeepalives(sample) ? "" : ", or heartbeat.action.query fails")
                : "the changes it received have not reached " + (sample.usesDebeziumServer() ? "the broker" : "Kafka");
    }

    static String whyNoHeartbeats(Observation sample) {
        return sample.connectorFacts()
                .flatMap(facts -> facts.pipeline().chain().heartbeatFilter())
                .map(alias -> "transform " + alias
                        + " drops the heartbeats, and without them an idle outbox confirms nothing")
                .orElse(
                        followsKeepalives(sample)
                                ? "the connector has no heartbeat.interval.ms, and without it an idle outbox confirms nothing"
                                : "the connector has no heartbeat.action.query or heartbeat.interval.ms, and without both an idle outbox confirms nothing");
    }

    static String readsAnother(Observation sample) {
        return "connector " + name(sample) + " reads slot " + sample.otherSlot().orElse("") + ", not this one";
    }

    /** The start of a message, saying that the connector reads another publication than expected; otherwise empty. */
    static String readsAnother(Observation sample, PublicationFacts publication) {
        String expected = sample.expected().publication();
        return publication.name().equals(expected)
                        || sample.expected().connector().isEmpty()
                ? ""
                : "connector " + name(sample) + " reads publication " + publication.name() + ", not " + expected + ": ";
    }

    static String slotNameAdvice(Observation sample) {
        ExpectedSlot expected = sample.expected();
        return "Set slot.name of the connector to " + expected.slot() + ", or configure the slot's connector (database."
                + expected.database() + ".slot." + expected.slot() + ".connector) or the slot to monitor (database."
                + expected.database() + ".slots).";
    }

    static String name(Observation sample) {
        return sample.expected().connector().map(ConnectorRef::toString).orElse("(none)");
    }

    private static boolean followsKeepalives(Observation sample) {
        return sample.connectorFacts().filter(ConnectorFacts::followsKeepalives).isPresent();
    }
}
