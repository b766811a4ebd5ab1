package io.outboxcdc.spring;

import io.micrometer.tracing.CurrentTraceContext;
import io.micrometer.tracing.Tracer;
import io.outboxcdc.client.internal.MessageTrace;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Keeps Micrometer Tracing from starting a trace for each of the inbox's polls, since Brave ignores OpenTelemetry's context. */
final class UnsampledScopes {

    private static final boolean TRACING =
            ClassUtils.isPresent("io.micrometer.tracing.Tracer", UnsampledScopes.class.getClassLoader());

    private UnsampledScopes() {}

    static Supplier<MessageTrace> of(BeanFactory beans) {
        return TRACING ? Micrometer.of(beans) : () -> MessageTrace.NONE;
    }

    /** Loaded only if Micrometer Tracing is present. */
    private record Micrometer(Tracer tracer) {

        static Supplier<MessageTrace> of(BeanFactory beans) {
            return new Micrometer(beans.getBeanProvider(Tracer.class).getIfUnique(() -> Tracer.NOOP))::open;
        }

        /** The children of a span that was not sampled are not sampled either. */
        private MessageTrace open() {
            CurrentTraceContext.Scope scope = tracer.currentTraceContext()
                    .newScope(tracer.traceContextBuilder()
                            .traceId(randomId() + randomId())
                            .spanId(randomId())
                            .sampled(false)
                            .build());
            return scope::close;
        }

        private static String randomId() {
            return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        }
    }
}
