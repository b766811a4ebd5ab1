package io.outboxcdc.monitor.config;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.service.Values;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reads the cadences of one database's slots. Unlike a slot's other options, a cadence also applies to a discovered slot. */
record ScheduleSection(Entries entries) {

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(31);

    /** By {@code database/slot}. */
    Map<String, Duration> read(DatabaseTarget target) {
        Set<String> slots = new TreeSet<>();
        target.slots().forEach(slot -> slots.add(slot.slot()));
        if (target.discovers()) {
            entries.file()
                    .under("database." + target.name() + ".slot.")
                    .keySet()
                    .forEach(key -> slots.add(key.split("\\.", 2)[0]));
        }
        Map<String, Duration> schedules = new HashMap<>();
        for (String slot : slots) {
            entries.of(slot)
                    .parsed(Option.SLOT_CADENCE, ScheduleSection::interval)
                    .ifPresent(interval -> schedules.put(target.name() + "/" + slot, interval));
        }
        return schedules;
    }

    private static Duration interval(String text) {
        Duration interval = Values.duration(text);
        if (interval.compareTo(SHORTEST) < 0 || interval.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("use the time between two runs, from 1s to 31d");
        }
        return interval;
    }
}
