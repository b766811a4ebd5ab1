package io.outboxcdc.monitor.alert;

import java.io.IOException;
import java.util.List;

/** A destination for alerts. */
public interface Receiver {

    /** The receiver's name in the log and in the state file. */
    String name();

    /** Whether firing alerts must be resent periodically, because the receiver expires them. */
    default boolean wantsRepeats() {
        return false;
    }

    /**
     * Sends one group's alerts in one message.
     *
     * @throws IOException if the message was not accepted; it is retried later
     */
    void send(String group, List<Alert> alerts) throws IOException;
}
