package io.outboxcdc.health.alert;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import static io.outboxcdc.health.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;

/** The texts of the alerts about a Connect cluster, its Kafka cluster and its connectors. */
record ClusterAlert(AlertContext context, HealthSample.ClusterStatus cluster) {

    static Diagnosis explain(AlertContext context, Function<ClusterAlert, Diagnosis> firing) {
        return context.sample()
                .cluster(context.labels().get("cluster"))
                .map(cluster -> firing.apply(new ClusterAlert(context, cluster)))
                .map(found -> context.ended() ? found.only(ERROR, FINDING) : found)
                .map(found -> context.ended() && found.parts().isEmpty()
                        ? Diagnosis.finding("It is reachable again.")
                        : found)
                .orElse(Diagnosis.NONE);
    }

    Diagnosis kafka() {
        return misdirected(cluster.kafkaFailure()).orElseGet(() -> Causes.kafka(cluster));
    }

    /** A Kafka outage explains a failure of Connect, unless only the monitor cannot reach Kafka. */
    Diagnosis connect() {
        boolean lacksKafka = cluster.kafkaFailure().isPresent() && !cluster.connectReadsKafka();
        return misdirected(cluster.reading().reason())
                .orElseGet(() -> lacksKafka ? Causes.kafka(cluster) : Causes.connect(cluster.reading()));
    }

    Diagnosis failedTask() {
        Optional<SlotStatus> slot =
                context.sample().slotsAbout(context.labels()).findFirst();
        boolean attended =
                slot.flatMap(status -> status.observation().recoveryService()).isPresent();
        return slot.map(Causes::ofState)
                .orElse(Diagnosis.NONE)
                .quoting(context.failure().map(failure -> attended ? besideService(failure) : failure.cause()));
    }

    String lag() {
        Map<String, String> labels = context.labels();
        return cluster.lags().stream()
                .filter(lag ->
                        lag.group().equals(labels.get("group")) && lag.topic().equals(labels.get("topic")))
                .map(lag -> "Consumer " + lag.describe() + ".")
                .findFirst()
                .orElse("The group is no longer watched.");
    }

    /** The task cannot know of a recovery service, and advises the manual command. Its code therefore replaces its message. */
    private static String besideService(TaskFailure failure) {
        return failure.code()
                .filter(code -> needsOnlyRecovery(code, failure.reason()))
                .map(code -> failure.reason()
                        .map(reason -> code.message(reason.meaning()))
                        .orElse(code.name()))
                .orElse(failure.cause());
    }

    /** A gap of an unknown reason can be a wrong address, which the message then says. */
    private static boolean needsOnlyRecovery(TaskCode code, Optional<TaskReason> reason) {
        return switch (code) {
            case SLOT_MISSING, SLOT_LOST -> true;
            case OFFSET_GAP ->
                reason.filter(known -> known != TaskReason.OTHER_KAFKA_CLUSTER).isPresent();
            default -> false;
        };
    }

    /** A source of another pipeline counts as unreadable, with the misdirection as its failure. */
    private Optional<Diagnosis> misdirected(Optional<String> failure) {
        return context.sample().misdirections().stream()
                .filter(wrong -> failure.equals(Optional.of(wrong.message())))
                .findFirst()
                .map(Causes::misdirected);
    }
}
