package io.outboxcdc.delivery.rule;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The outcome for each combination of facts. Uncertain evidence must neither page nor release a row. */
class DeliveryRuleTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            '',                                  MISSING
            RECORD FOUND_MISSING,                DELIVERED
            DEAD_LETTER,                         DELIVERED
            HELD LOST_BY_KAFKA,                  WITHHELD
            DISCARDED LOST_BY_KAFKA,             WITHHELD
            FILTERED MAY_BE_DROPPED,             WITHHELD
            ACCEPTED REWRITTEN,                  WITHHELD
            LOST_BY_KAFKA VERIFIED REMOVED,      MISSING
            LOST_BY_KAFKA COMPACTED REROUTED,    MISSING
            FOUND_MISSING PASSED REMOVED,        MISSING
            FOUND_UNVERIFIED VERIFIED REMOVED,   UNVERIFIED
            VERIFIED,                            MISSING
            VERIFIED REMOVED,                    DELIVERED
            VERIFIED REROUTED,                   DELIVERED
            VERIFIED COMPACTED,                  NOT_AUDITABLE
            PASSED COMPACTED,                    DELIVERED
            MAY_BE_DROPPED REROUTED,             NOT_AUDITABLE
            MAY_BE_DROPPED UNKNOWN_TRANSFORM,    NOT_AUDITABLE
            UNKNOWN_TRANSFORM,                   UNVERIFIED
            NOT_SEARCHED REMOVED,                NOT_AUDITABLE
            VERIFIED NO_TOPIC,                   DELIVERED
            VERIFIED NO_TOPIC LOST_BY_KAFKA,     MISSING
            VERIFIED NO_TOPIC LETTERS_LOST,      MISSING
            NO_TOPIC,                            MISSING
            EXCLUDED LOST_BY_KAFKA,              WITHHELD
            EXCLUDED FOUND_MISSING,              MISSING
            REMOVED,                             UNVERIFIED
            REROUTED,                            UNVERIFIED
            ID_UNPROVEN LOST_BY_KAFKA,           UNVERIFIED
            REWRITTEN,                           UNVERIFIED
            """)
    void theFactsDecide(String facts, Outcome outcome) {
        Map<Fact, String> known = Stream.of(facts.split(" "))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toMap(Fact::valueOf, name -> name));

        assertThat(DeliveryRule.decide(known).outcome()).isEqualTo(outcome);
    }
}
