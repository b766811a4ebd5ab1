package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;

import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code slot recreate}, with what has to be done before and after it. */
final class SlotRecovery {

    private static final Pattern SERVER = Pattern.compile("--server (\\d+)");

    private SlotRecovery() {}

    /** The server's time, as the command takes it. */
    static String now(FaultStack stack) throws SQLException {
        return stack.text("SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')");
    }

    /** Makes the slot anew while writers go on, and sends again what Kafka lacks since a time of the server. */
    static void perform(FaultStack stack, String since) throws Exception {
        ConnectClient connect = stack.stack().connect();
        connect.stop(OutboxPipeline.CONNECTOR);
        stack.awaitNoReader();
        connect.deleteOffsets(OutboxPipeline.CONNECTOR);

        String command =
                "PGPASSWORD=... ./outboxctl slot recreate outbox --replay-since %s --jdbc-url '%s' --connect-url %s --bootstrap-servers %s"
                        .formatted(
                                since,
                                stack.stack().postgres().jdbcUrl(),
                                stack.stack().connectUrl(),
                                stack.stack().bootstrapServers());
        Matcher server = SERVER.matcher(Shell.run(command, Map.of()));
        assertThat(server.find()).isTrue();
        Shell.run(command + " --accept-loss --confirm outbox " + server.group(), Map.of());

        connect.resume(OutboxPipeline.CONNECTOR);
    }
}
