package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * One slot's WAL, as the page's overview and {@code --once} show it.
 *
 * @param pipeline the key of its view on the page; null if it is not watched
 * @param limitBytes {@code max_slot_wal_keep_size}, or null
 * @param headroomBytes the WAL that can be written until the slot is lost or the disk is full; null if neither limit is known
 * @param etaSeconds null unless retained WAL grows towards a limit
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record SlotSummary(
        String database,
        String slot,
        @Nullable String pipeline,
        String type,
        String state,
        Health health,
        long retainedBytes,
        double retainedAgeSeconds,
        @Nullable Long limitBytes,
        @Nullable Long headroomBytes,
        @Nullable Double etaSeconds,
        String cause,
        String next) {

    /** The watched slots, worst first. */
    public static List<SlotSummary> watched(HealthSample healthSample) {
        return healthSample.slots().stream()
                .map(slot -> of(slot, healthSample.lastKnown(slot.expected())))
                .sorted(Comparator.comparing(SlotSummary::health)
                        .thenComparing(row -> row.etaSeconds != null)
                        .reversed()
                        .thenComparing(SlotSummary::slot))
                .toList();
    }

    /** The watched slots, then the other slots of their servers. */
    static List<SlotSummary> all(HealthSample healthSample) {
        List<SlotSummary> rows = new ArrayList<>(watched(healthSample));
        Set<String> listed = new HashSet<>();
        for (HealthSample.DatabaseStatus database : healthSample.databases()) {
            for (ServerFacts.Holder holder : healthSample.otherHolders(database)) {
                ServerFacts server = database.lastKnown().orElseThrow();
                SlotFacts slot = server.allSlots().get(holder.name());
                if (slot != null && listed.add(server.systemIdentifier() + "/" + slot.name())) {
                    rows.add(new SlotSummary(
                            database.name(),
                            slot.name(),
                            null,
                            type(slot),
                            slot.isLost() ? "lost" : slot.active() ? "active" : "inactive",
                            Health.NOT_MONITORED,
                            holder.retainedBytes(),
                            database.retention(holder).ageSeconds(),
                            limit(server),
                            headroom(slot, server),
                            null,
                            "not watched",
                            "Add * to the monitor's slots to watch it."));
                }
            }
        }
        return rows;
    }

    private static SlotSummary of(SlotStatus status, Optional<ServerFacts> server) {
        ExpectedSlot expected = status.expected();
        Optional<SlotFacts> facts = status.measures().facts();
        return new SlotSummary(
                expected.database(),
                expected.slot(),
                expected.pipelineKey(),
                facts.map(SlotSummary::type).orElse(""),
                status.finding().state().name(),
                HealthReport.ofShard(status),
                status.measures().retainedBytes(),
                status.observation().retention().ageSeconds(),
                server.map(SlotSummary::limit).orElse(null),
                facts.flatMap(slot -> server.map(known -> headroom(slot, known)))
                        .orElse(null),
                status.measures()
                        .forecast()
                        .first()
                        .map(Forecast.Event::seconds)
                        .orElse(null),
                status.finding().briefCause(),
                CommandHints.of(expected).complete(status.finding().next()));
    }

    private static String type(SlotFacts slot) {
        return slot.slot().logical() ? "logical" : "physical";
    }

    static @Nullable Long limit(ServerFacts server) {
        return server.settings().maxSlotWalKeepBytes().stream()
                .boxed()
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Long headroom(SlotFacts slot, ServerFacts server) {
        if (slot.isLost()) {
            return 0L;
        }
        return LongStream.concat(slot.safeWalSize().stream(), server.wal().diskFree().stream())
                .mapToObj(bytes -> Math.max(0, bytes))
                .min(Long::compare)
                .orElse(null);
    }
}
