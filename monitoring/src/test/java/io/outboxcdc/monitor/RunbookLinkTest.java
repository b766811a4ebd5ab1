package io.outboxcdc.monitor;

import io.outboxcdc.monitor.serve.Manual;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class RunbookLinkTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "::1", "0.0.0.0"})
    void theLinkNeverNamesLoopback(String address) {
        assertThat(RunbookLink.of(address, 8090)).endsWith(Manual.RUNBOOK).doesNotContain(address, "localhost");
    }

    @Test
    void theLinkNamesAnAddressThatOthersCanReach() {
        assertThat(RunbookLink.of("2001:db8::1", 8090)).isEqualTo("http://[2001:db8::1]:8090/" + Manual.RUNBOOK);
    }
}
