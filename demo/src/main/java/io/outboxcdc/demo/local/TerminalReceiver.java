package io.outboxcdc.demo.local;

import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.Receiver;

import java.io.PrintWriter;
import java.util.List;

/** Prints a local pipeline's alerts to the terminal. */
record TerminalReceiver(PrintWriter err) implements Receiver {

    @Override
    public String name() {
        return "terminal";
    }

    @Override
    public void send(String group, List<Alert> alerts) {
        Alert.withoutRepeats(alerts).forEach(alert -> err.println(alert.line()));
    }
}
