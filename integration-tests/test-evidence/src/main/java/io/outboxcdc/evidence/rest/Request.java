package io.outboxcdc.evidence.rest;

import java.util.List;

/** What the maintainer passed to {@code .ci/rest} after the minutes. */
record Request(List<String> classes, List<String> properties) {

    static Request of(List<String> arguments) {
        return new Request(
                arguments.stream().filter(each -> !each.startsWith("-")).toList(),
                arguments.stream().filter(each -> each.startsWith("-")).toList());
    }

    /** Any property but a seed can omit cases, so that a pass would not be one of the whole class. */
    boolean isRecorded() {
        return properties.stream().allMatch(property -> property.matches("-D[\\w.]+\\.seed=.*"));
    }
}
