package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.serve.Manual;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class MonitorLinksTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "::1", "0.0.0.0"})
    void theLinksNeverNameLoopback(String address) {
        Links links = MonitorLinks.of(Optional.empty(), address, 8090);

        assertThat(links.runbook()).endsWith(Manual.RUNBOOK).doesNotContain(address, "localhost");
        assertThat(links.runbookInChat(AlertRule.SLOT_LOST))
                .containsIgnoringCase("OutboxSlotLost")
                .doesNotStartWith("docs/");
        assertThat(links.page()).contains("8090").doesNotContain(address, "localhost");
    }

    @Test
    void theLinksNameAnAddressThatOthersCanReach() {
        assertThat(MonitorLinks.of(Optional.empty(), "2001:db8::1", 8090))
                .isEqualTo(new Links("http://[2001:db8::1]:8090/" + Manual.RUNBOOK, "http://[2001:db8::1]:8090/"));
    }

    @Test
    void onlyTheMonitorsOwnRunbookShowsWhereItsPageIs() {
        String own = "https://monitor.example/" + Manual.RUNBOOK;
        String copy = "https://git.example/blob/main/" + Manual.RUNBOOK;

        assertThat(MonitorLinks.of(Optional.of(own), "127.0.0.1", 8090))
                .isEqualTo(new Links(own, "https://monitor.example/"));
        assertThat(MonitorLinks.hostOfPage(Optional.of(own))).contains("monitor.example");
        assertThat(MonitorLinks.hostOfPage(Optional.of(copy))).isEmpty();
        assertThat(MonitorLinks.of(Optional.of(copy), "192.0.2.1", 8090))
                .isEqualTo(new Links(copy, "http://192.0.2.1:8090/"));
    }
}
