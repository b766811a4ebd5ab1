package io.outboxcdc.monitor;

import io.outboxcdc.monitor.serve.Manual;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;

/** The default link to the runbook. Notifications are read on other hosts, so it never names a loopback address. */
final class RunbookLink {

    private RunbookLink() {}

    /** The monitor's own copy if other hosts can connect to it, and otherwise the page's path in the manual. */
    static String of(String listenAddress, int port) {
        try {
            InetAddress address = InetAddress.getByName(listenAddress);
            String host =
                    address.isAnyLocalAddress() ? InetAddress.getLocalHost().getHostName() : listenAddress;
            if (address.isLoopbackAddress() || host.startsWith("localhost")) {
                return Manual.RUNBOOK;
            }
            return new URI("http", null, host, port, "/" + Manual.RUNBOOK, null, null).toString();
        } catch (UnknownHostException | URISyntaxException e) {
            return Manual.RUNBOOK;
        }
    }
}
