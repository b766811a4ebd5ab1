package io.outboxcdc.demo.run;

import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** W3C trace headers as an instrumented application would write them (w3.org/TR/trace-context, section 3.2). */
final class TraceContext {

    private TraceContext() {}

    /** A sampled traceparent with a trace of its own. */
    static String newTraceparent() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        // An all-zero id is invalid, so the lower bound is 1.
        return String.format(
                Locale.ROOT,
                "00-%016x%016x-%016x-01",
                random.nextLong(),
                random.nextLong(1, Long.MAX_VALUE),
                random.nextLong(1, Long.MAX_VALUE));
    }
}
