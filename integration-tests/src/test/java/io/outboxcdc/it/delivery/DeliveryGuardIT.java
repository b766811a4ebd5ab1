package io.outboxcdc.it.delivery;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.faults.WorkerInstallation.Software;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A worker whose private fields differ from Apache Kafka's, as those of a fork or a later release may. */
@Tag("ci")
class DeliveryGuardIT {

    private static final String CODE = "DELIVERY_GUARD_UNAVAILABLE";
    private static final String OPTION = "delivery.guard.required";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theTaskFailsUnlessTheGuardIsWaivedAndIsThenReported(boolean exactlyOnce) throws Exception {
        Map<String, String> strict =
                ConnectorVariant.shipped(exactlyOnce ? "outbox-connector.json" : "outbox-connector-at-least-once.json");
        Map<String, String> lenient = new HashMap<>(strict);
        lenient.put(OPTION, "false");
        SharedPipeline.stopIdle();
        WorkerInstallation installation = WorkerInstallation.in(folder.resolve("home"));
        installation.install(
                Software.CONNECT,
                connectWithRenamedFields(Map.of("WorkerSourceTaskContext", "configState"))
                        .toString());
        StackOptions options = StackOptions.of(installation.home())
                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce ? "enabled" : "disabled"));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options);
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            ConnectClient connect = pipeline.stack().connect();
            UUID event = new OutboxTable(pipeline.stack().postgres()).insert(OutboxRow.of("order"));

            connect.put("outbox", ConnectorVariant.json(strict));
            assertThat(StalledTaskIT.awaitFailure(connect).cause())
                    .startsWith(CODE)
                    .contains(OPTION);
            assertThat(topics.names()).doesNotContain("outbox.event.order");

            connect.put("outbox", ConnectorVariant.json(lenient));
            topics.await("outbox.event.order", event, SOON);
            awaitGuardState(connect, false);
            assertThat(doctor(pipeline.stack())).contains(CODE).doesNotContain("[" + OPTION + "]");

            if (!exactlyOnce) {
                assertThatDebeziumsClassNeedsTheWaiverToo(pipeline.stack(), topics);
            }
        }
    }

    @Test
    void aFieldThatOnlyARejectionOrAnOutageNeedsIsMissedAtTheStart() throws Exception {
        SharedPipeline.stopIdle();
        WorkerInstallation installation = WorkerInstallation.in(folder.resolve("home"));
        installation.install(
                Software.CONNECT,
                connectWithRenamedFields(Map.of(
                                "TransformationChain",
                                "transformationStages",
                                "AbstractWorkerSourceTask",
                                "stopRequestedLatch"))
                        .toString());

        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(StackOptions.of(installation.home()))) {
            ConnectClient connect = pipeline.stack().connect();
            ConnectorVariant shipped = ConnectorVariant.named("outbox");

            connect.put("outbox", shipped.json());
            assertThat(StalledTaskIT.awaitFailure(connect).cause())
                    .startsWith(CODE)
                    .contains("stopRequestedLatch");

            connect.put(
                    "outbox",
                    shipped.with(OPTION, "false")
                            .with("offset.mismatch.strategy", "trust_slot")
                            .with("accept.unsafe.settings", "offset.mismatch.strategy")
                            .json());
            awaitGuardState(connect, true);
            assertThat(doctor(pipeline.stack()))
                    .contains("SAFEGUARD_OFF", "OUTAGE_WAIT", "OUTPUT_GUARD", "GAP_DETECTION");
        }
    }

    @Test
    void anInstalledGuardIsRecordedInTheOffset() {
        try (SharedPipeline pipeline = SharedPipeline.start()) {
            awaitGuardState(pipeline.stack().connect(), true);
            assertThat(ConnectCalls.offsets(pipeline.stack().connect(), "outbox")
                            .orElseThrow())
                    .contains("\"exactly_once\":true", "offset_flush_interval_ms")
                    .doesNotContain("outbox_safeguards_off");
        }
    }

    private static void assertThatDebeziumsClassNeedsTheWaiverToo(LocalStack stack, Topics topics) throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(stack, topics, "stock");
        ConnectorVariant connector = own.connector("").withDebeziumsClass().without("exactly.once.support");
        connector.createTable(own.database(), "jsonb");
        UUID event = own.insert("a", "{}");

        stack.connect().put(own.name(), connector.json());
        assertThat(own.awaitFailure()).contains(CODE, OPTION);
        assertThat(topics.names()).doesNotContain(own.events());

        stack.connect().put(own.name(), connector.with(OPTION, "false").json());
        topics.await(own.events(), event, SOON);
    }

    private static void awaitGuardState(ConnectClient connect, boolean installed) {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(ConnectCalls.offsets(connect, "outbox").orElse(""))
                                .contains("\"delivery_guard\":" + installed));
    }

    private static String doctor(LocalStack stack) throws Exception {
        Outboxctl doctor = Outboxctl.start(
                "doctor",
                "--connect-url",
                stack.connectUrl().toString(),
                "--jdbc-url",
                stack.postgres().jdbcUrl());
        doctor.awaitExit(SOON);
        return doctor.everything();
    }

    private Path connectWithRenamedFields(Map<String, String> fieldByClass) throws IOException {
        Path jars = Files.createDirectory(folder.resolve("connect"));
        try (Stream<Path> originals = Files.list(TestHome.path().resolve("demo/local-stack/target/runtime/connect"))) {
            for (Path jar : originals.toList()) {
                Path copy = jars.resolve(jar.getFileName());
                if (jar.getFileName().toString().contains("connect-runtime")) {
                    renameFields(Files.copy(jar, copy), fieldByClass);
                } else {
                    Files.createSymbolicLink(copy, jar);
                }
            }
        }
        return jars;
    }

    /** A name of the same length keeps the class file valid. */
    private static void renameFields(Path jar, Map<String, String> fieldByClass) throws IOException {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            for (Map.Entry<String, String> field : fieldByClass.entrySet()) {
                Path type = content.getPath("org/apache/kafka/connect/runtime/" + field.getKey() + ".class");
                String bytes = Files.readString(type, StandardCharsets.ISO_8859_1);
                Files.writeString(
                        type,
                        bytes.replace(field.getValue(), field.getValue().toUpperCase(Locale.ROOT)),
                        StandardCharsets.ISO_8859_1);
            }
        }
    }
}
