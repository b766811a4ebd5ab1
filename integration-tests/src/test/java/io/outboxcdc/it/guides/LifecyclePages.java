package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the pages about rotating passwords and removing a pipeline on the installation of {@link ProductionPageIT}. */
record LifecyclePages(Path folder, Terminal terminal, LocalStack stack) {

    void rotatePasswords() throws Exception {
        List<String> steps = steps("docs/how-to/tls-and-kubernetes.md#rotate-passwords");
        assertThat(steps).hasSize(4);

        run("OUTBOX_DB_PASSWORD=rotated; " + steps.get(0));
        // Without a terminal, psql reads the password from its input.
        run("export PGHOST=127.0.0.1 PGUSER=postgres PGPORT=" + stack.postgres().port() + "; yes rotated | setsid -w "
                + steps.get(1));
        terminal.typeKafkaTools(steps.get(3));

        assertThat(run(steps.get(2))).contains("Connector outbox is RUNNING.");
        run("outboxctl doctor");
    }

    void removePipeline() throws Exception {
        List<String> steps = steps("docs/how-to/maintain.md#remove-a-pipeline");
        assertThat(terminal.start(steps.get(2)).awaitExit(1))
                .as("while the connector runs")
                .contains("slot outbox");

        run(String.join("", steps.subList(0, 3)));
        // Separately, because kafka-topics.sh ends the JVM that runs Kafka's commands.
        for (String step : steps.subList(3, steps.size())) {
            terminal.typeKafkaTools(step.replace(" --delete \\", " --command-config admin.properties --delete \\"));
        }

        assertThat(new OutboxTable(stack.postgres())
                        .number("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'outbox'"))
                .isZero();
        Map<String, Object> client =
                new HashMap<>(SecuredPipeline.properties(Files.readString(folder.resolve("admin.properties"))));
        client.put("bootstrap.servers", stack.bootstrapServers());
        try (Admin admin = Admin.create(client)) {
            await().atMost(TestStacks.SOON)
                    .untilAsserted(() -> assertThat(admin.listTopics().names().get())
                            .allMatch(topic -> topic.startsWith("stock-connect-"))
                            .hasSize(3));
            assertThat(admin.describeUserScramCredentials().users().get()).containsOnly("outbox-worker", "shipping");
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .noneMatch(acl -> acl.pattern().name().contains("outbox"))
                    .extracting(acl -> acl.entry().principal())
                    .containsOnly("User:outbox-worker", "User:shipping");
        }
    }

    private static List<String> steps(String page) {
        return DocumentedBlocks.of(page, "sh");
    }

    private String run(String script) throws Exception {
        return terminal.start(script).awaitExit(0);
    }
}
