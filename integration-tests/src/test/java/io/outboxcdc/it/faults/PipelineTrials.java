package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

/** Trials that share a pipeline: all of them with one profile, and then on another pipeline with the other. */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass
@MethodSource("profiles")
abstract class PipelineTrials {

    /** Named by JUnit in the report. */
    @Parameter
    @SuppressWarnings("NullAway.Init")
    Profile profile;

    @SuppressWarnings("NullAway.Init")
    FaultStack stack;

    @BeforeParameterizedClassInvocation
    void startStack() {
        stack = start();
    }

    @AfterParameterizedClassInvocation
    void stopStack() {
        if (stack != null) {
            stack.close();
        }
    }

    /** Override it if the faults meet no code that depends on the delivery mode. */
    List<Profile> profiles() {
        return List.of(Profile.values());
    }

    FaultStack start() {
        return FaultStack.start(profile);
    }
}
