package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the pages about rotating passwords and removing a pipeline on the installation of {@link ProductionPageIT}. */
record LifecyclePages(Path folder, Map<String, String> environment, LocalStack stack) {

    void rotatePasswords() throws Exception {
        List<String> steps = steps("rotate-passwords");
        assertThat(steps).hasSize(4);

        run("OUTBOX_BILLING_DB_PASSWORD=rotated; " + steps.get(0));
        // Without a terminal, psql reads the password from its input.
        run("export PGHOST=127.0.0.1 PGUSER=postgres PGPORT=" + stack.postgres().port() + "; yes rotated | setsid -w "
                + steps.get(1));
        runKafkaTools(steps.subList(3, 4));

        assertThat(run(steps.get(2))).contains("Connector billing is RUNNING.");
        run("outboxctl doctor");
    }

    void removePipeline() throws Exception {
        List<String> steps = steps("remove-a-pipeline").stream()
                .map(LifecyclePages::withOwnName)
                .toList();
        assertThat(start(steps.get(2)).awaitExit(3))
                .as("while the connector runs")
                .contains("slot billing_outbox");

        run(String.join("", steps.subList(0, 3)));
        // Separately, because kafka-topics.sh ends the JVM that runs Kafka's commands.
        for (String step : steps.subList(3, steps.size())) {
            runKafkaTools(List.of(step));
        }

        assertThat(new OutboxTable(stack.postgres())
                        .number("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'billing_outbox'"))
                .isZero();
        Map<String, Object> client =
                new HashMap<>(SecuredPipeline.properties(Files.readString(folder.resolve("admin.properties"))));
        client.put("bootstrap.servers", stack.bootstrapServers());
        try (Admin admin = Admin.create(client)) {
            await().atMost(TestStacks.SOON)
                    .untilAsserted(() -> assertThat(admin.listTopics().names().get())
                            .allMatch(topic -> topic.startsWith("stock-connect-"))
                            .hasSize(3));
            assertThat(admin.describeUserScramCredentials().users().get()).containsOnly("billing-worker", "shipping");
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .noneMatch(acl -> acl.pattern().name().contains("billing"))
                    .extracting(acl -> acl.entry().principal())
                    .containsOnly("User:billing-worker", "User:shipping");
        }
    }

    /** Applies the removal page's section "With your own name". */
    private static String withOwnName(String step) {
        return step.replace("-f sql/", "-f billing/sql/")
                .replace(" --delete \\", " --command-config admin.properties --delete \\")
                .replaceAll("\\boutbox\\b", "billing");
    }

    private List<String> steps(String page) {
        return DocumentedBlocks.of("docs/how-to/" + page + ".md", "sh").stream()
                .map(step -> step.replace("/opt/kafka/secrets", folder + "/secrets"))
                .toList();
    }

    private void runKafkaTools(List<String> steps) throws Exception {
        KafkaScripts.run(
                folder,
                List.of("cd \"$FOLDER\"; " + String.join("", steps)),
                Map.of("FOLDER", folder.toString(), "KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers()));
    }

    private String run(String script) throws Exception {
        return start(script).awaitExit(0);
    }

    private LoggedProcess start(String script) throws IOException {
        return LoggedProcess.start(folder, environment, "bash", "-euc", script);
    }
}
