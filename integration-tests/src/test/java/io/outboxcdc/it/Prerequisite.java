package io.outboxcdc.it;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Something that a developer's checkout may lack, but CI must have. */
public final class Prerequisite {

    private Prerequisite() {}

    /** Skips the test unless the prerequisite is met. With {@code CI=true} the test fails instead. */
    public static void require(boolean met, String problem) {
        if ("true".equals(System.getenv("CI"))) {
            assertTrue(met, problem);
        }
        assumeTrue(met, problem);
    }
}
