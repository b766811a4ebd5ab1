package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** What a command means without {@code --connector}. See {@link Scene} for the notation. */
class PipelineChoiceTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            outbox; billing        | mine host=here; other slot=billing host=here              | mine OURS
            outbox                 | mine; other db=crm                                        | mine DOUBTFUL
            outbox                 | mine failed; other db=crm                                 | mine DOUBTFUL
            outbox_1_of_2          | mine-1-of-2 slot=outbox_1_of_2 host=here; mine-2-of-2 slot=outbox_2_of_2 host=here | mine OURS
            outbox                 | mine; other                                               | outbox FOREIGN
            outbox active          | mine; outbox                                              | outbox DOUBTFUL
            outbox; billing        | mine host=here; outbox slot=billing host=here             | outbox OURS
            outbox registered      | mine id=1 at=200; outbox id=9 at=200                      | mine OURS
            billing_outbox         | billing slot=billing_outbox; outbox                       | billing ASSUMED
            one; two               | a slot=one host=here; b slot=two stock                    | outbox FOREIGN
            one                    | a slot=one; b slot=two                                    | a DOUBTFUL
            one                    | a slot=one plain host=here; b slot=one                    | none
            one                    | a slot=one plain at=200; b slot=one                       | b DOUBTFUL
            outbox registered; one | a slot=one host=here                                      | none
            outbox registered      | outbox id=9 at=200                                        | outbox FOREIGN
            outbox receipt=outbox  | outbox id=1 at=400                                        | outbox DOUBTFUL
            outbox registered      | outbox at=400 failed                                      | outbox DOUBTFUL
            one                    | outbox                                                    | outbox DOUBTFUL
            """)
    void theDefaultPipelineOrTheOnlyOneOfThisDatabaseIsMeant(String slots, String connectors, String expected) {
        assertThat(describe(new Scene(slots, connectors).choice())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            outbox host=here failed   | NO_OTHER_SERVER
            outbox worker=here failed | A_LOGIN
            outbox id=1 at=250 failed | A_LOGIN
            """)
    void onlyThisServersAddressExcusesAWorkerThatCannotLogIn(String connector, Demand expected) {
        assertThat(new Scene("outbox missing registered", connector)
                        .choice()
                        .orElseThrow()
                        .demand())
                .isEqualTo(expected);
    }

    /** Scenes are separated by {@code >}, and their slots and connectors by a colon. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a restore erases the evidence | s active: a slot=s at=200 > s missing: a slot=s at=400 failed | a OURS
            but it is given a new address | s active: a slot=s at=200 > s missing: a slot=s id=9 at=400 host=new failed | none
            it retries, and then fails    | outbox missing: outbox id=1 at=250 > outbox missing: outbox worker=here id=1 at=250 failed | outbox OURS
            it advances, and then fails   | outbox missing: outbox id=1 at=250 > outbox missing: outbox id=1 at=260 > outbox missing: outbox id=1 at=260 failed | outbox DOUBTFUL
            a failed original is not kept | outbox missing: outbox id=1 at=250 failed > outbox missing: outbox id=1 at=260 | outbox DOUBTFUL
            a pipeline is added           | s active: a slot=s at=200 > s active; outbox: a slot=s at=200; outbox host=here | a OURS
            its connector is deleted      | s active: a slot=s at=200 > s; outbox: outbox host=here | none
            its connector is replaced     | s active: a slot=s at=200 > s active: a slot=s at=200 failed; b slot=s worker=here | b OURS
            """)
    void aServiceRemembersWhatItHasSeen(String story, String scenes, String expected) {
        PipelineFinder.History history = new PipelineFinder.History();
        Optional<PipelineChoice> last = Optional.empty();

        for (String scene : scenes.split(">", -1)) {
            String[] parts = scene.split(":", -1);
            last = new Scene(parts[0], parts[1]).choice(history);
        }

        assertThat(describe(last)).isEqualTo(expected);
    }

    private static String describe(Optional<PipelineChoice> choice) {
        return choice.map(found -> found.name() + " " + found.standing()).orElse("none");
    }
}
