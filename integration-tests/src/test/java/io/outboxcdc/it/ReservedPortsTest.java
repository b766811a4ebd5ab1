package io.outboxcdc.it;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** What would break: a test talks to the server of another one. */
class ReservedPortsTest {

    /** So many that chance alone would give one twice. */
    @Test
    void noPortIsGivenTwiceThoughNoServerHasTakenItYet() {
        assertThat(IntStream.generate(ReservedPorts::next).limit(300).toArray()).doesNotHaveDuplicates();
    }
}
