package io.outboxcdc.delivery.topic;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

class EventTopicsTest {
    @Test
    void messagesShowTopicNamesInsteadOfAGeneratedExpression() {
        EventTopics shipped = EventTopics.shipped();

        assertThat(shipped).hasToString("outbox.event.* and outbox.dead-letter");
        assertThat(shipped.only(Set.of())).hasToString("outbox.dead-letter");
        assertThat(shipped.only(new TreeSet<>(Set.of("*.events", "shop.line_item"))))
                .hasToString("*.events and shop.line_item and outbox.dead-letter");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop\\.(order|invoice)", "orders*", "v[12]\\..*", "shop.order"})
    void anExpressionThatNamesCannotExpressStaysAsTyped(String typed) {
        assertThat(new EventTopics(Pattern.compile(typed), Set.of(), EventTopics.Origin.GIVEN))
                .hasToString(typed);
    }
}
