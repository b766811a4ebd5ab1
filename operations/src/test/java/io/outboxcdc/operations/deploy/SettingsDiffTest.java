package io.outboxcdc.operations.deploy;

import org.junit.jupiter.api.Test;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class SettingsDiffTest {

    @Test
    void eachChangeIsALineAndSecretsAreMasked() {
        Map<String, String> before = Map.of(
                "name", "outbox", "slot.name", "old", "tasks.max", "1", "database.password", "hunter2", "gone", "x");
        Map<String, String> after = Map.of(
                "slot.name", "new", "tasks.max", "1", "database.password", "${env:OUTBOX_DB_PASSWORD}", "more", "y");

        assertThat(SettingsDiff.lines(before, after))
                .containsExactly(
                        "~ database.password=******** -> ${env:OUTBOX_DB_PASSWORD}",
                        "- gone=x",
                        "+ more=y",
                        "~ slot.name=old -> new");
    }

    @Test
    void theNameThatConnectAddsIsNotAChange() {
        assertThat(SettingsDiff.lines(Map.of("name", "outbox", "a", "b"), Map.of("a", "b")))
                .isEmpty();
    }
}
