package io.outboxcdc.monitor.delivery;

import java.io.IOException;
import java.util.List;

/** A receiver of alerts or incidents. */
public interface Destination<T> {

    /** The receiver's name in the log and in the state file. */
    String name();

    /** Whether firing alerts must be resent periodically, because the receiver expires them. */
    default boolean wantsRepeats() {
        return false;
    }

    /**
     * Sends one group's items.
     *
     * @throws IOException if the message was not accepted; it is retried later
     */
    void send(String group, List<T> items) throws IOException;
}
