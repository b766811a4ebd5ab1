package io.outboxcdc.health.internal.binding;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** What a command means without {@code --connector}. See {@link Scene} for the notation. */
class PipelineChoiceTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            outbox; billing        | mine host=here; other slot=billing host=here              | mine       | CONFIRMED
            outbox                 | mine; other db=crm                                        | mine       | UNCONFIRMED
            outbox_1_of_2          | mine-1-of-2 slot=outbox_1_of_2 host=here; mine-2-of-2 slot=outbox_2_of_2 host=here | mine | CONFIRMED
            outbox                 | mine; other                                               | mine other |
            outbox; billing        | mine host=here; outbox slot=billing host=here             | outbox     | CONFIRMED
            outbox registered      | mine id=1 at=200; outbox id=9 at=200                      | mine       | CONFIRMED
            billing_outbox         | billing slot=billing_outbox; outbox                       | billing    | PROVISIONAL
            one; two               | a slot=one host=here; b slot=two stock                    | a b        |
            one                    | a slot=one; b slot=two                                    | a          | UNCONFIRMED
            one                    | a slot=one plain at=200; b slot=one                       | outbox     |
            outbox registered; one | a slot=one host=here                                      | outbox     |
            outbox registered      | outbox id=9 at=200                                        | outbox     | FOREIGN
            outbox receipt=outbox  | outbox id=1 at=400                                        | outbox     | DOUBTFUL
            one                    | outbox                                                    | outbox     | UNRELATED
            """)
    void theDefaultPipelineOrTheOnlyOneOfThisDatabaseIsMeant(
            String slots, String connectors, String names, @Nullable Standing standing) {
        PipelineChoice choice = new Scene(slots, connectors).choice();

        assertThat(String.join(" ", choice.names())).isEqualTo(names);
        assertThat(choice.claim().map(Claim::standing)).isEqualTo(Optional.ofNullable(standing));
    }
}
