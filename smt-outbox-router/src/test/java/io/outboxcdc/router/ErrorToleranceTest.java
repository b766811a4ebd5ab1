package io.outboxcdc.router;

import io.outboxcdc.router.internal.StopTaskError;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.runtime.errors.ProcessingContext;
import org.apache.kafka.connect.runtime.errors.RetryWithToleranceOperator;
import org.apache.kafka.connect.runtime.errors.Stage;
import org.apache.kafka.connect.runtime.errors.ToleranceType;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The router inside Connect's own error handler, with {@code errors.tolerance=all}. */
class ErrorToleranceTest {

    @Test
    void aFailureThatMustStopTheTaskIsNotTolerated() {
        RouterUnderTest router = RouterUnderTest.with("table.fields.additional.placement", "tenant:header");
        SourceRecord row = OutboxRow.aRow().record();
        RetryWithToleranceOperator<SourceRecord> handler =
                new RetryWithToleranceOperator<>(0, 0, ToleranceType.ALL, Time.SYSTEM, null);

        assertThatThrownBy(() -> handler.execute(
                        new ProcessingContext<>(row),
                        () -> router.router.apply(row),
                        Stage.TRANSFORMATION,
                        OutboxRouter.class))
                .isInstanceOf(StopTaskError.class)
                .hasCauseInstanceOf(DataException.class);
    }
}
