package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.monitor.SlotMonitor;
import org.assertj.core.api.SoftAssertions;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.OperatedPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Deploys a pipeline, and compares each tool's result with what Kafka holds: after one event, and after one without a key. */
final class ToolTour implements Callable<SoftAssertions> {

    /** The stack's WAL limit turns the notes about recovery into warnings. */
    private static final List<String> OF_THE_STACK =
            List.of("max_slot_wal_keep_size", "KAFKA_20734", "RECOVERY_NEEDS_OPERATOR", "RECOVERY_REINSERTS");

    private static final Pattern SUGGESTION =
            Pattern.compile("outboxctl (deadletters .*?)(?:, |\\.?$)", Pattern.MULTILINE);

    private final InstalledCase pipeline;
    private final PipelineCase spec;
    private final SoftAssertions softly = new SoftAssertions();

    ToolTour(InstalledCase pipeline) {
        this.pipeline = pipeline;
        this.spec = pipeline.spec();
    }

    @Override
    public SoftAssertions call() throws Exception {
        deploy(pipeline.install());
        try (SlotMonitor monitor = pipeline.startMonitor();
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            if (spec.fields().has("dropped")) {
                expect(
                        spec.text("dropped", ""),
                        read("find", pipeline.write("audit", "'7'").toString(), "--output=json"));
            }
            UUID good = pipeline.write("order", "'7'");
            awaitRecords(topics, spec.text("events", "@.event.order"), 1);
            inspect("healthy", good, monitor);

            String letters = spec.text("letters", "@.dead-letter");
            int before = topics.records(letters).size();
            UUID bad = pipeline.write("order", "NULL");
            if (letters.isEmpty()) {
                await().atMost(SOON)
                        .until(() -> pipeline.stack()
                                .connect()
                                .status(spec.name())
                                .orElseThrow()
                                .hasFailed());
            } else {
                awaitRecords(topics, letters, before + 1);
            }
            inspect("faulty", bad, monitor);
            if (spec.expected("faulty", "deadletters").equals("unresolved")) {
                paste(read("find", bad.toString()).output(), bad);
            }
        }
        return softly;
    }

    private void deploy(List<String> files) {
        String refused = spec.text("refused", "none");
        if (spec.fields().has("refused")) {
            softly.assertThat(pipeline.run(files, "deploy", "--dry-run").errors())
                    .as(spec.name())
                    .contains("[" + refused + "]");
        }
        CommandResult deploy = pipeline.run(files, "deploy", "--accept", refused);
        assertThat(deploy.exitCode()).as("%s: %s", spec.name(), deploy).isZero();

        softly.assertThat(deploy.output().lines())
                .as(spec.name())
                .filteredOn(line -> line.contains("PUBLICATION_AFTER_SLOT"))
                .isEmpty();
    }

    private void inspect(String phase, UUID id, SlotMonitor monitor) throws IOException {
        String health = spec.expected(phase, "status");
        expect(
                health,
                run(
                        "status",
                        "--output=json",
                        "--wait=" + (spec.list("tolerated").contains("DELIVERY_NOT_SEEN") ? "0s" : "35s")));
        CommandResult doctor =
                spec.fields().has("probe") ? run("doctor", "--output=json", "--probe") : run("doctor", "--output=json");
        expect(spec.expected(phase, "doctor"), doctor);
        softly.assertThat(doctor.json().path("findings"))
                .as(spec.name())
                .filteredOn(this::isUnexpectedWarning)
                .isEmpty();
        for (String code : spec.list("warns")) {
            softly.assertThat(doctor.json().findValuesAsText("code"))
                    .as(spec.name())
                    .contains(code);
        }
        expect(spec.expected(phase, "verify"), read("verify", "--json=-", "--grace=2s"));
        expect(spec.expected(phase, "find"), read("find", id.toString(), "--output=json", "--grace=2s"));
        expect(spec.expected(phase, "deadletters"), read("deadletters", "list", "--output=json"));
        softly.assertThatCode(() -> await().atMost(Duration.ofSeconds(15)).untilAsserted(() -> {
                    JsonNode status = TestMonitors.json(monitor.url(), "api/status");
                    assertThat(status.path("verdict").asText().toLowerCase(Locale.ROOT))
                            .as("monitor: %s", status)
                            .matches(health);
                }))
                .doesNotThrowAnyException();
    }

    private boolean isUnexpectedWarning(JsonNode finding) {
        String code = finding.path("code").asText();
        return finding.path("severity").asText().equals("WARNING")
                && !OF_THE_STACK.contains(code)
                && !spec.list("warns").contains(code)
                && !spec.list("tolerated").contains(code)
                && !spec.text("refused", "").equals(code);
    }

    /** The suggested command must find the letter with no other argument. */
    private void paste(String advice, UUID letter) {
        Matcher command = SUGGESTION.matcher(advice);
        CommandResult pasted =
                pipeline.run(List.of(), command.find() ? command.group(1).split(" ", -1) : new String[0]);
        softly.assertThat(pasted.output())
                .as("%s: %s %s", spec.name(), advice, pasted)
                .contains(letter.toString());
    }

    private void expect(String status, CommandResult result) {
        JsonNode json = result.json();
        softly.assertThat(json.path(json.has("verdict") ? "verdict" : "status").asText())
                .as("%s: %s", spec.name(), result)
                .matches(status);
    }

    private CommandResult run(String... command) {
        return pipeline.run(List.of("--connector", spec.name()), command);
    }

    private CommandResult read(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(spec.list("flags"));
        return run(arguments.toArray(String[]::new));
    }

    private static void awaitRecords(Topics topics, String topic, int count) {
        await(topic)
                .atMost(Duration.ofSeconds(40))
                .until(() -> topics.records(topic).size() == count);
    }
}
