package io.outboxcdc.pipeline.binding;

/**
 * How certain it is that a connector belongs to this database, and what that permits. The arguments are the permissions
 * for each {@link Access}: a command that reads, a command that changes, and an unattended service. Immutable.
 */
public enum Certainty {
    /** The user named the connector. */
    NAMED(Permission.YES, Permission.YES, Permission.YES),
    /** Evidence shows that it reads this database's slot. */
    CONFIRMED(Permission.YES, Permission.YES, Permission.YES),
    /** It is the only match. Connect and the database have answered, and nothing contradicts it. */
    PROVISIONAL(Permission.YES, Permission.YES, Permission.YES),
    /** It was chosen by name, because Connect, the database or its offset was not read, or gave no evidence. */
    EVIDENCE_UNREAD(Permission.YES, Permission.YES, Permission.NO),
    /** Connect did not answer, so the name is a guess. Another team's connector may have that name. */
    CONNECT_UNREAD(Permission.YES, Permission.NO, Permission.NO),
    /** It is the only match and does not run. Its offset would fit this server only after a restore. */
    POSSIBLY_RESTORED(Permission.WARN, Permission.WARN, Permission.IF_WORKER_CONFIRMS),
    /** It does not run, and only its names match. A recovery may still act, because it gets proof from the worker. */
    NAMES_ONLY(Permission.WARN, Permission.NO, Permission.IF_WORKER_CONFIRMS),
    /** It may be delivering another server's events, or only its default name sets it apart from other matches. */
    POSSIBLY_FOREIGN(Permission.WARN, Permission.NO, Permission.NO),
    /** Several connectors match, and none has the default name. */
    ONE_OF_SEVERAL(Permission.NO, Permission.NO, Permission.NO),
    /** It reads another database, or another connector reads the slot. */
    FOREIGN(Permission.NO, Permission.NO, Permission.NO);

    public enum Permission {
        YES,
        WARN,
        /** A recovery may act if the Connect worker reports that the connector reads this server. The monitor may not. */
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

    /** A running task lowers the certainty of a weak claim, because it may be reading another server. */
    public static Certainty of(Claim claim) {
        return switch (claim.standing()) {
            case CONFIRMED -> CONFIRMED;
            case PROVISIONAL -> PROVISIONAL;
            case OFFSET_MISMATCH -> claim.taskRuns() ? POSSIBLY_FOREIGN : POSSIBLY_RESTORED;
            case AMBIGUOUS -> claim.taskRuns() ? POSSIBLY_FOREIGN : NAMES_ONLY;
            case NAMES_ABSENT -> POSSIBLY_FOREIGN;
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
