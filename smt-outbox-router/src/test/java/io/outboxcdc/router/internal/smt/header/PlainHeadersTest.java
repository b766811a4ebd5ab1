package io.outboxcdc.router.internal.smt.header;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class PlainHeadersTest {

    @Test
    void theTextOfAJsonbObjectNeedsNoParser() {
        assertThat(PlainHeaders.read("{\"a\": \"\", \"tenant\": \"{ü, b: }\"}"))
                .contains(List.of(new EventHeader("a", ""), new EventHeader("tenant", "{ü, b: }")));
    }

    @Property(tries = 3000)
    void whateverItAcceptsTheParserReadsAlike(@ForAll("nearlyPlain") String text) {
        Optional<List<EventHeader>> plain = PlainHeaders.read(text);

        Statistics.collect(plain.isPresent());
        Statistics.coverage(coverage -> coverage.check(true).count(count -> count > 100));
        plain.ifPresent(members -> assertThat(HeadersJson.parse(text)).isEqualTo(new HeadersJson.Members(members, 0)));
    }

    @Provide
    Arbitrary<String> nearlyPlain() {
        return Arbitraries.of(
                        "\": \"", "\": \"", "\", \"", "a\": \"b\", \"", "a", "b", "\"", "\\", "\n", "\uD800", "}", " ")
                .list()
                .ofMaxSize(5)
                .map(parts -> "{\"" + String.join("", parts) + "\"}");
    }
}
