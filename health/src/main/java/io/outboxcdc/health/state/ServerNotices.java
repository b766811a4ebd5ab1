package io.outboxcdc.health.state;

import java.util.ArrayList;
import java.util.List;

/** What the monitor cannot see on a server. A notice changes no verdict. */
public final class ServerNotices {

    private static final int EXAMPLE_MULTIPLE = 10;

    private ServerNotices() {}

    public static List<String> of(ServerFacts server) {
        List<String> notices = new ArrayList<>();
        if (server.inRecovery()) {
            notices.add(
                    "This server is a standby, so only its own slots and WAL are visible. To watch the primary's slots, use the primary's URL.");
        }
        if (Retention.Limits.of(server, true).space().isEmpty()) {
            // The example must not invalidate a slot if it is run as printed.
            long example = Math.max(
                    EXAMPLE_MULTIPLE * server.settings().maxWalBytes(), 4 * Long.highestOneBit(server.heldBytes()));
            notices.add(
                    "A full disk cannot be forecast here: slots have no WAL limit, and the space for WAL is unknown."
                            + " Only a slot-monitor with --wal-volume SIZE knows it, where SIZE is the disk's free space plus the size of pg_wal."
                            + " The alternative is a limit, which applies to every slot, so agree on it with their owners. "
                            + WalAllowance.WITHOUT_SUPERUSER
                            + " This example loses no slot now; lower it if the disk is smaller:\n"
                            + WalAllowance.statements(example));
        }
        return notices;
    }
}
