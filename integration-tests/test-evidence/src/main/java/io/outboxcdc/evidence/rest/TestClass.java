package io.outboxcdc.evidence.rest;

import java.util.Set;

/**
 * A class that the JUnit Platform has found in a suite.
 *
 * @param selected whether the suite's tags select any of its tests
 * @param tags those of the selected tests, or of all tests if none is selected
 */
record TestClass(Suite suite, String className, boolean selected, Set<String> tags) {

    /** Its name in the record. */
    String name() {
        return className + suite.variant();
    }

    /** Compose's stacks take both cores, and so do the trials that measure a rate. */
    boolean runsAlone() {
        return tags.contains("alone") || tags.contains("docker");
    }

    /** The SQL tests need only PostgreSQL. The starter's also embed a broker, and those that start a worker run alone. */
    boolean needsStack() {
        return !className.matches(".*[.](it[.]sql[.].*|boot[.]\\w+)");
    }

    boolean isCalled(String simpleName) {
        return className.endsWith("." + simpleName) || name().endsWith("." + simpleName);
    }
}
