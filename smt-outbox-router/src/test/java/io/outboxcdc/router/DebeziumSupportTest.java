package io.outboxcdc.router;

import io.debezium.connector.common.BaseSourceTask;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DebeziumSupportTest {

    interface Renamed {
        void validateAndLoadSchemaHistory();
    }

    interface OtherParameters {
        void validateSchemaHistory(String other);
    }

    @Test
    void onlyAMethodThatTheTaskOverridesCounts() {
        assertThat(DebeziumSupport.hasResumeHook(BaseSourceTask.class)).isTrue();
        assertThat(DebeziumSupport.hasResumeHook(Renamed.class)).isFalse();
        assertThat(DebeziumSupport.hasResumeHook(OtherParameters.class)).isFalse();
    }
}
