package io.outboxcdc.upstream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs Debezium's single-record router tests against our router, which must be a drop-in replacement. This test fails
 * if one of them newly fails or newly passes.
 */
class RecordTestsTest {

    private static final int TESTS = 44;

    @Test
    void allPassButThoseThatPinAFault() throws ClassNotFoundException {
        PublishedTests tests = PublishedTests.runAgainstOurRouter("io.debezium.transforms.outbox.EventRouterTest");

        assertThat(tests.failed().keySet()).as("%s", tests.failed()).isEqualTo(IntendedFailures.OF_RECORDS.keySet());
        assertThat(tests.passed()).hasSize(TESTS - IntendedFailures.OF_RECORDS.size());
        assertThat(tests.skipped()).isEmpty();
    }
}
