package io.outboxcdc.it.sql;

import io.outboxcdc.it.fixture.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class EmbeddedServerIT {

    @Test
    void aServerWhoseFastShutdownHangsLeavesNoProcess() throws Exception {
        List<ProcessHandle> processes = new ArrayList<>();
        try {
            try (EmbeddedServer server = EmbeddedServer.start(PostgresVersion.PG17.server())) {
                String pid = TestDatabase.create(server, "shop")
                        .one("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
                ProcessHandle checkpointer =
                        ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
                processes.add(checkpointer);
                processes.add(checkpointer.parent().orElseThrow());
                // A fast shutdown waits for the checkpointer.
                Shell.run("kill -STOP " + pid, Map.of());
                assertThat(processes).noneMatch(EmbeddedServer::hasEnded);
            }

            assertThat(processes).allMatch(EmbeddedServer::hasEnded);
        } finally {
            processes.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
