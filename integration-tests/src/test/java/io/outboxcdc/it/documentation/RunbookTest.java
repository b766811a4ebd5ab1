package io.outboxcdc.it.documentation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Runbooks neither bypass the checks of {@code outboxctl} nor assume the default slot name. */
class RunbookTest {

    private static final Pattern CONNECT_CALL =
            Pattern.compile("\\bcurl\\b(?:.|(?<=\\\\)\\n)*(?:CONNECT_URL|:8083|/connector)"
                    + "|\\b(?:GET|PUT|POST|PATCH|DELETE) /connectors");
    private static final Pattern DEFAULT_SLOT =
            Pattern.compile("(?:slot_name (?:= |IN \\()|replication_slot\\w*\\()'outbox'");

    static List<Path> runbooks() throws IOException {
        try (Stream<Path> pages = Files.list(Path.of("../docs/how-to"))) {
            return pages.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("runbooks")
    void noRunbookCallsConnectDirectly(Path page) {
        assertThat(page).content().as("%s: use outboxctl", page).doesNotContainPattern(CONNECT_CALL);
    }

    @ParameterizedTest
    @MethodSource("runbooks")
    void noRunbookHasTheDefaultSlotInItsSql(Path page) {
        assertThat(page)
                .content()
                .as("%s: use outboxctl slot, or the psql variable :'slot'", page)
                .doesNotContainPattern(DEFAULT_SLOT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "curl -X PUT \"$CONNECT_URL/connectors/outbox/stop\"",
                "curl -sS -X PATCH \\\n  -d '{}' http://connect:8083/connectors/outbox/config",
                "Send DELETE /connectors/outbox/offsets."
            })
    void aCallToConnectIsRecognized(String step) {
        assertThat(step).containsPattern(CONNECT_CALL);
    }

    @Test
    void theDefaultSlotIsRecognized() {
        assertThat(List.of("slot_name = 'outbox'", "slot_name IN ('outbox')", "pg_drop_replication_slot('outbox')"))
                .allMatch(DEFAULT_SLOT.asPredicate());
    }
}
