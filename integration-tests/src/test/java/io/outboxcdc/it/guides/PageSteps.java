package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;

import java.util.ArrayDeque;
import java.util.Deque;

import static org.assertj.core.api.Assertions.assertThat;

/** A page's shell blocks. A test takes them in order, so it fails if the page gains, loses or moves one. */
final class PageSteps {

    private final Deque<String> blocks;

    PageSteps(String page) {
        blocks = new ArrayDeque<>(DocumentedBlocks.of(page, "sh"));
    }

    String next(String expected) {
        assertThat(blocks.peek()).contains(expected);
        return blocks.remove();
    }

    void assertFinished() {
        assertThat(blocks).isEmpty();
    }
}
