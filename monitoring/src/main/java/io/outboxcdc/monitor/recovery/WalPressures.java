package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.operations.recovery.WalPressure;

import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Extracts from a sample the values that decide whether a slot is dropped. */
final class WalPressures {

    private WalPressures() {}

    static WalPressure of(HealthSample sample, SlotStatus slot, ServerFacts server) {
        String name = slot.expected().slot();
        List<WalPressure.Holder> others = server.holders().stream()
                .filter(holder -> !holder.name().equals(name))
                .map(holder -> new WalPressure.Holder(
                        holder.describe(), holder.retainedBytes(), isStalledOutbox(sample, server, holder.name())))
                .toList();
        OptionalLong free = server.wal().diskFree();
        OptionalLong room = free.isEmpty()
                ? free
                : OptionalLong.of(free.getAsLong() + server.wal().bytes());
        // A slot is invalidated only at a checkpoint.
        boolean limited = server.settings().maxSlotWalKeepBytes().stream()
                .anyMatch(limit -> limit + server.settings().maxWalBytes() <= room.orElse(Long.MAX_VALUE));
        return new WalPressure(
                slot.observation()
                        .slot()
                        .map(found -> found.retainedBytes(server.head()))
                        .orElse(0L),
                others,
                room,
                sample.database(slot.expected().database())
                        .map(DatabaseStatus::diskFullSeconds)
                        .orElse(OptionalDouble.empty()),
                limited,
                slot.finding().state().flows());
    }

    private static boolean isStalledOutbox(HealthSample sample, ServerFacts server, String name) {
        return sample.slots().stream()
                .filter(slot ->
                        slot.expected().servesOutbox() && slot.expected().slot().equals(name))
                .filter(slot -> !slot.finding().state().flows())
                .flatMap(slot -> sample.lastKnown(slot.expected()).stream())
                .anyMatch(its -> its.systemIdentifier().equals(server.systemIdentifier()));
    }
}
