package io.outboxcdc.monitor.discovery;

/**
 * Why a connector is not watched, although it might be ours.
 *
 * @param pipeline the connector's name without a shard's suffix
 * @param named whether the user has named it
 */
record Notice(String connector, String pipeline, String slot, String reason, boolean named) {

    /** For a monitor with one database. */
    String text() {
        return text("start the monitor with OUTBOX_CONNECTOR=" + pipeline);
    }

    /** For a monitor with several databases, to which {@code OUTBOX_CONNECTOR} does not apply. */
    String textFor(String database, String cluster) {
        String prefix = "database." + database;
        return database + ": "
                + text("set %1$s.slots=%2$s,* and %1$s.slot.%2$s.connector=%3$s/%4$s"
                        .formatted(prefix, slot, cluster, connector));
    }

    private String text(String naming) {
        return reason + " It is not watched."
                + (named ? " Check the connector's name and the database's URL." : " If it is yours, " + naming + ".");
    }
}
