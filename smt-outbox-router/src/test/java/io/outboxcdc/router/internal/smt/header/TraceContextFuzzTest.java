package io.outboxcdc.router.internal.smt.header;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Consumers copy these values into HTTP headers, so whatever is forwarded must be well formed. */
class TraceContextFuzzTest {

    private static final String PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final Pattern PARENT_GRAMMAR = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-[\\t\\P{Cc}]*)?");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\t]]");

    @Test
    void aParentIsKeptExactlyWhenItMatchesTheGrammarAndThenOpenTelemetryReadsIt() {
        String almostZero = "00-" + "0".repeat(31) + "1-" + "0".repeat(15) + "1-00";
        Mutations.of(30_000, PARENT, almostZero, "fe" + PARENT.substring(2) + "-later")
                .forEach(parent -> {
                    TraceContext trace = TraceContext.of(parent, null, null);

                    assertThat(trace.parent().isPresent())
                            .as(parent)
                            .isEqualTo(PARENT_GRAMMAR.matcher(parent).matches())
                            .isNotEqualTo(trace.invalid());
                    trace.parent().ifPresent(kept -> assertThat(traceId(kept)).isEqualTo(parent.substring(3, 35)));
                });
    }

    @Test
    void aListIsKeptAsWholeMembersWithinTheLimits() {
        Mutations.of(
                        10_000,
                        "a=1, b@c=x y",
                        "k=v,".repeat(31) + "z=1",
                        "a=" + "v".repeat(250) + ",b=" + "v".repeat(250))
                .forEach(list -> {
                    TraceContext trace = TraceContext.of(PARENT, list, list);

                    trace.state().ifPresent(state -> {
                        assertThat(members(list)).containsSubsequence(members(state));
                        if (list.length() <= 512 && list.split(",", -1).length <= 32) {
                            assertThat(state).isEqualTo(list);
                        }
                        assertThat(state).matches("[\\t -~]{1,512}");
                        assertThat(state.split(",")).hasSizeLessThanOrEqualTo(32);
                    });
                    trace.baggage().ifPresent(baggage -> {
                        assertThat(list + ",").startsWith(baggage + ",");
                        assertThat(baggage).doesNotContainPattern(CONTROL);
                        assertThat(baggage.split(",")).hasSizeLessThanOrEqualTo(64);
                    });
                });
    }

    @Test
    void noSpanContextColumnFailsOrYieldsAControlCharacter() {
        String column = "traceparent=" + PARENT + "\ntracestate=a\\=1\nbaggage=k\\=\\u00fc";

        assertThat(Mutations.of(10_000, column)
                        .map(TraceContext::ofProperties)
                        .flatMap(trace -> Stream.of(trace.parent(), trace.state(), trace.baggage()))
                        .flatMap(Optional::stream))
                .hasSizeGreaterThan(1_000)
                .noneMatch(CONTROL.asPredicate());
    }

    private static List<String> members(String list) {
        return Stream.of(list.split(",", -1)).map(String::trim).toList();
    }

    private static String traceId(String parent) {
        Context context = W3CTraceContextPropagator.getInstance()
                .extract(Context.root(), parent, new TextMapGetter<>() {
                    @Override
                    @SuppressWarnings("deprecation") // still abstract
                    public Iterable<String> keys(String carrier) {
                        return List.of("traceparent");
                    }

                    @Override
                    public @Nullable String get(@Nullable String carrier, String key) {
                        return key.equals("traceparent") ? carrier : null;
                    }
                });
        return Span.fromContext(context).getSpanContext().getTraceId();
    }
}
