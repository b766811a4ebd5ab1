package io.outboxcdc.health.internal.binding;

import static io.outboxcdc.health.internal.binding.Certainty.Permission.IF_WORKER_CONFIRMS;
import static io.outboxcdc.health.internal.binding.Certainty.Permission.NO;
import static io.outboxcdc.health.internal.binding.Certainty.Permission.WARN;
import static io.outboxcdc.health.internal.binding.Certainty.Permission.YES;

/** The one table of what may be done to a connector. Its columns are those of {@link Access}: read, change and unattended. */
public enum Certainty {
    NAMED(YES, YES, YES),
    CONFIRMED(YES, YES, YES),
    /** The only candidate. Both sources have answered, and nothing contradicts it. */
    UNCONTRADICTED(YES, YES, YES),
    /** The only candidate, but the database or its offset could not be read. */
    UNCHECKED(YES, YES, NO),
    /** Only the database could be read, so the name is that of its pipeline. Connect may give it to anybody's connector. */
    UNLISTED(YES, NO, NO),
    /** The only candidate. It does not run, and its offset would fit this server only after a restore. */
    UNEXPLAINED(WARN, WARN, IF_WORKER_CONFIRMS),
    /** The only candidate. It does not run, and only its names match. */
    NAMES_ONLY(WARN, NO, IF_WORKER_CONFIRMS),
    /** One of several without evidence, or one that may be delivering another server's events. */
    UNPROVEN(WARN, NO, NO),
    /** There are several candidates, and none has the default name. */
    UNDECIDED(NO, NO, NO),
    FOREIGN(NO, NO, NO);

    public enum Permission {
        YES,
        WARN,
        /** Only a recovery asks the worker. The monitor takes this as a refusal. */
        IF_WORKER_CONFIRMS,
        /** A command asks for {@code --connector}, and a service waits. */
        NO
    }

    private final Permission read;
    private final Permission change;
    private final Permission unattended;

    Certainty(Permission read, Permission change, Permission unattended) {
        this.read = read;
        this.change = change;
        this.unattended = unattended;
    }

    /** The row of a claim that has no equal rival. */
    public static Certainty of(Claim claim) {
        boolean runs = claim.connector().reported().taskRuns();
        return switch (claim.standing()) {
            case CONFIRMED -> CONFIRMED;
            case PROVISIONAL -> UNCONTRADICTED;
            case DOUBTFUL -> runs ? UNPROVEN : UNEXPLAINED;
            case UNCONFIRMED -> runs ? UNPROVEN : NAMES_ONLY;
            case UNRELATED -> UNPROVEN;
            case FOREIGN -> FOREIGN;
        };
    }

    public Permission permits(Access access) {
        return switch (access) {
            case READ -> read;
            case CHANGE -> change;
            case UNATTENDED -> unattended;
        };
    }
}
