package io.outboxcdc.router.internal.upstream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class PrivateFieldTest {

    /** Every JVM refuses to write a record's field, as later ones refuse all final fields. */
    record Task(String producer) {}

    @Test
    void aRefusedWriteNamesTheFlagOfTheJvm() {
        assertThatThrownBy(() -> ConnectField.PRODUCER.set(new Task("original"), "guarded"))
                .isInstanceOf(ReflectiveOperationException.class)
                .hasMessageContainingAll("producer", "--enable-final-field-mutation=ALL-UNNAMED");
    }

    @Test
    void aWriteThatTheCountWouldMissIsRefused() {
        assertThatThrownBy(() -> ConnectField.TASK.set(new Object(), "other")).hasMessageContaining("not declared");
    }
}
