package io.outboxcdc.cli.status;

import org.junit.jupiter.api.Test;

import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class SlotHintTest {

    @Test
    void otherSlotsAreNamedOnlyIfTheWantedOneIsMissing() {
        assertThat(StatusReport.otherSlots("outbox", Set.of("shop_outbox", "billing_outbox")))
                .contains("billing_outbox, shop_outbox", "--slot");
        assertThat(StatusReport.otherSlots("outbox", Set.of("outbox", "billing_outbox")))
                .isEmpty();
        assertThat(StatusReport.otherSlots("outbox", Set.of())).isEmpty();
    }
}
