package io.outboxcdc.monitor.discovery;

/**
 * A watched connector, and what is needed to watch its slot while Connect is unavailable. The state file stores these component names.
 *
 * @param table its first outbox table; empty text if it has none
 * @param address of the database, as the connector's configuration spells it
 * @param confirmed whether evidence bound it. Otherwise each search decides again
 * @param absences the consecutive searches in which Connect did not have the connector, up to {@link #ABSENCES_TO_RETIRE}
 */
public record Binding(
        String connector,
        String slot,
        String publication,
        String table,
        String address,
        boolean confirmed,
        int absences) {

    /** A starting worker can omit connectors from its list for some seconds. */
    static final int ABSENCES_TO_RETIRE = 6;

    static Binding unconfirmed(String connector, String slot, String publication) {
        return new Binding(connector, slot, publication, "", "", false, 0);
    }

    boolean deleted() {
        return absences > 0;
    }

    Binding afterAbsence() {
        return new Binding(
                connector, slot, publication, table, address, confirmed, Math.min(absences + 1, ABSENCES_TO_RETIRE));
    }
}
