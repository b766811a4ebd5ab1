package io.outboxcdc.spring.test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/** Hides the events of earlier tests. */
final class OutboxEventsReset extends AbstractTestExecutionListener {

    @Override
    public void beforeTestMethod(TestContext test) {
        if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), AutoConfigureOutbox.class)) {
            test.getApplicationContext().getBean(OutboxEvents.class).reset();
        }
    }
}
