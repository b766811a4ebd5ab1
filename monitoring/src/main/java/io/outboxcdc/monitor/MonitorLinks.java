package io.outboxcdc.monitor;

import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.serve.Manual;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The links of notifications. Those are read on other hosts, so a default link never names a loopback address. */
final class MonitorLinks {

    /** Matches the URL of the runbook that a monitor serves, and captures that of its page. */
    private static final Pattern OWN_RUNBOOK = Pattern.compile("(https?://[^/]+/)" + Pattern.quote(Manual.RUNBOOK));

    private MonitorLinks() {}

    /** Without a configured {@code runbook} or an address for other hosts, the runbook's link is its path in the manual. */
    static Links of(Optional<String> runbook, String listenAddress, int port) {
        Optional<String> page = configuredPage(runbook).or(() -> reachable(listenAddress, port));
        return new Links(
                runbook.orElse(page.orElse("") + Manual.RUNBOOK),
                page.orElse("the monitor's page, at port " + port + " on its own host"));
    }

    /** The name under which readers open the page, if the runbook's URL shows it. */
    static Optional<String> hostOfPage(Optional<String> runbook) {
        return configuredPage(runbook).map(page -> page.replaceAll("^https?://|(:\\d+)?/$", ""));
    }

    private static Optional<String> configuredPage(Optional<String> runbook) {
        return runbook.map(OWN_RUNBOOK::matcher).filter(Matcher::matches).map(found -> found.group(1));
    }

    private static Optional<String> reachable(String listenAddress, int port) {
        try {
            InetAddress address = InetAddress.getByName(listenAddress);
            String host =
                    address.isAnyLocalAddress() ? InetAddress.getLocalHost().getHostName() : listenAddress;
            if (address.isLoopbackAddress() || host.startsWith("localhost")) {
                return Optional.empty();
            }
            return Optional.of(new URI("http", null, host, port, "/", null, null).toString());
        } catch (UnknownHostException | URISyntaxException e) {
            return Optional.empty();
        }
    }
}
