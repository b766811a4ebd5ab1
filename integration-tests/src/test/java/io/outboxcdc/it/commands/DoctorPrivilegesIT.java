package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Obeys what {@code doctor} tells a login that may not read the supporting tables. */
@Tag("full")
class DoctorPrivilegesIT extends OperatedPipeline {

    @Test
    void theNamedRoleLetsItReadTheDatabase() throws Exception {
        pipeline.deployConnector();
        delivered(OutboxRow.of("order"));
        outbox.execute("CREATE ROLE newcomer LOGIN PASSWORD 'newcomer'");
        try {
            String role = PrintedAdvice.of("DATABASE", doctor()).first("by default (\\w+)");

            outbox.execute("GRANT " + role + " TO newcomer");

            assertThat(doctor()).extracting(PrintedAdvice::code).doesNotContain("DATABASE");
        } finally {
            outbox.execute("DROP ROLE newcomer");
        }
    }

    private static List<PrintedAdvice> doctor() {
        PostgresAddress server = pipeline.stack().postgres();
        String url = TestStacks.jdbcUrl(server) + "?user=newcomer&password=newcomer";
        Map<String, String> environment = TestStacks.environment(pipeline.stack(), url);
        return PrintedAdvice.in(
                Outboxctl.run(environment, "doctor", "--output=json").json());
    }
}
