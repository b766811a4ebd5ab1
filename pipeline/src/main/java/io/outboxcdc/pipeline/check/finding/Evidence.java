package io.outboxcdc.pipeline.check.finding;

import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Why a {@link DestructiveStep} may be offered: its object is abandoned or unusable, or a limit is near. The advice begins with it. */
public final class Evidence {

    private final String sentence;

    private Evidence(String sentence) {
        this.sentence = sentence;
    }

    /** Empty unless {@code subject}, which has work to finish, has done none for {@code enough}. */
    public static Optional<Evidence> noProgress(String subject, double seconds, Duration enough) {
        return seconds < enough.toSeconds()
                ? Optional.empty()
                : Optional.of(new Evidence(subject + " has made no progress for " + Words.duration(seconds) + "."));
    }

    /** Empty unless the retained WAL has used half of a known limit. */
    public static Optional<Evidence> nearLimit(long retainedBytes, OptionalLong limit) {
        return limit.isEmpty() || retainedBytes < limit.getAsLong() / 2
                ? Optional.empty()
                : Optional.of(new Evidence("The retained WAL takes " + Words.bytes(retainedBytes) + " of the available "
                        + Words.bytes(limit.getAsLong()) + "."));
    }

    public static Evidence diskFills() {
        return new Evidence("The disk has too little room for this WAL.");
    }

    public static Evidence nearWraparound() {
        return new Evidence("PostgreSQL will refuse writes once the slot is about two billion transactions old.");
    }

    public static Evidence invalidated() {
        return new Evidence("The slot is unusable.");
    }

    /** PostgreSQL is already invalidating the slot. */
    public static Evidence blocksCheckpoints(String slot) {
        return new Evidence("No checkpoint can finish until the process of slot " + slot + " exits.");
    }

    public static Evidence commitsWait() {
        return new Evidence("Commits wait until it is back.");
    }

    public static Evidence connectorDeleted() {
        return new Evidence("The slot's connector was deleted.");
    }

    public static Evidence offsetSkipsEvents() {
        return new Evidence("Do not resume the connector at this offset.");
    }

    @Override
    public String toString() {
        return sentence;
    }
}
