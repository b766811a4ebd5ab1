package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.OutboxPipeline;

import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The one command of docs/how-to/recover-and-fail-over.md#recover-a-slot, with what has to be done before and after it. */
final class SlotRecovery {

    private static final String PAGE = "docs/how-to/recover-and-fail-over.md#recover-a-slot";
    private static final Pattern SERVER = Pattern.compile("--server (\\d+)");

    private SlotRecovery() {}

    /** The server's time, as the command takes it. */
    static String now(FaultStack stack) throws SQLException {
        return stack.text("SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')");
    }

    /** Makes the slot anew while writers go on, and sends again what Kafka lacks since a time of the server. */
    static void perform(FaultStack stack, String since) throws Exception {
        ConnectRest connect = stack.stack().connect();
        connect.stop(OutboxPipeline.CONNECTOR);
        stack.awaitNoReader();
        connect.deleteOffsets(OutboxPipeline.CONNECTOR);

        String command = DocumentedBlocks.in(PAGE, "Step by step", "sh")
                .get(0)
                .strip()
                .replace("2026-01-31T12:00:00Z", since)
                .replaceFirst(
                        "'jdbc:[^']*'",
                        Matcher.quoteReplacement("'" + stack.stack().postgres().jdbcUrl() + "'"))
                .replace("http://connect:8083", stack.stack().connectUrl().toString())
                .replace("kafka:9092", stack.stack().bootstrapServers());
        Matcher server = SERVER.matcher(Shell.run(command, Map.of()));
        assertThat(server.find()).isTrue();
        Shell.run(command + " --accept-loss --confirm outbox " + server.group(), Map.of());

        connect.resume(OutboxPipeline.CONNECTOR);
    }
}
