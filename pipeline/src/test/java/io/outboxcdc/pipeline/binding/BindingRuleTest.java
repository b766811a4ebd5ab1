package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A wrong binding restarts another team's task, and a missing one leaves ours unwatched. See {@link Scene} for the notation. */
class BindingRuleTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            its address            | debezium                   | a slot=debezium host=here               | a CONFIRMED
            its identifier         | debezium active            | a slot=debezium id=1 at=250             | a CONFIRMED
            a fresh receipt        | outbox receipt=a fresh     | a                                       | a CONFIRMED
            the slot follows it    | debezium active            | a slot=debezium at=200.5                | a CONFIRMED
            failed at the slot     | debezium                   | a slot=debezium at=200 failed           | a CONFIRMED
            silent but resumable   | debezium                   | a slot=debezium id=1 at=250             | a CONFIRMED
            its slot was dropped   | debezium missing           | a slot=debezium id=1 at=250 failed      | a CONFIRMED
            before a first offset  | outbox registered          | outbox failed                           | outbox PROVISIONAL
            only pg_monitor        | outbox                     | outbox failed                           | outbox PROVISIONAL
            names from init        | mail_outbox registered     | mail slot=mail_outbox failed            | mail PROVISIONAL
            the slot leads         | outbox registered active   | outbox at=150                           | outbox PROVISIONAL
            failover               | outbox receipt=a           | a id=1 timeline=1 at=400 failed         | a CONFIRMED
            upgrade, bound         | debezium missing           | a slot=debezium id=9 at=900 bound       | a CONFIRMED
            upgrade, receipt       | outbox missing receipt=a   | a id=9 at=900 failed                    | a CONFIRMED
            upgrade, address       | debezium missing           | a slot=debezium id=9 at=900 host=here   | a CONFIRMED
            named                  | debezium                   | a slot=debezium id=9 at=900 named       | a CONFIRMED
            """)
    void aLonePipelineIsWatched(String evidence, String slots, String connectors, String expected) {
        assertThat(new Scene(slots, connectors).standings()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            another database       | outbox registered          | outbox db=crm host=here                 | outbox FOREIGN
            even if it is named    | outbox registered          | outbox db=crm named                     | outbox FOREIGN
            another identifier     | outbox registered          | outbox id=9 at=200 failed               | outbox FOREIGN
            only names             | debezium active            | a slot=debezium at=250 failed           | a AMBIGUOUS
            not even names         | debezium                   | outbox                                  | outbox NAMES_ABSENT
            past the end of WAL    | outbox registered          | outbox at=900 failed                    | outbox OFFSET_MISMATCH
            before the install     | outbox registered          | outbox at=50 failed                     | outbox OFFSET_MISMATCH
            a copy without a slot  | outbox missing receipt=a   | a id=1 at=250                           | a OFFSET_MISMATCH
            a copy with a new slot | outbox receipt=a           | a id=1 at=150                           | a OFFSET_MISMATCH
            a copy that fell back  | outbox receipt=a           | a id=1 at=400                           | a OFFSET_MISMATCH
            a promoted copy        | outbox receipt=a fresh     | a id=1 timeline=1 at=400                | a OFFSET_MISMATCH
            a copy from a dump     | outbox receipt=a fresh     | a id=9 at=250                           | a OFFSET_MISMATCH
            the original has failed| outbox receipt=a           | a id=1 at=250 failed doubted            | a OFFSET_MISMATCH
            """)
    void anotherServersConnectorIsNotWatched(String evidence, String slots, String connectors, String expected) {
        assertThat(new Scene(slots, connectors).standings()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            identifiers    | outbox registered             | a id=1 at=250 failed; outbox id=9 at=250          | a CONFIRMED; outbox FOREIGN
            addresses      | outbox registered             | a host=here; outbox                               | a CONFIRMED; outbox FOREIGN
            positions      | outbox registered active      | a at=200; outbox at=250                           | a CONFIRMED; outbox FOREIGN
            a stock reader | debezium active               | a slot=debezium at=200 plain; b slot=debezium failed | a CONFIRMED; b FOREIGN
            no evidence    | outbox registered active      | a; outbox                                         | a AMBIGUOUS; outbox AMBIGUOUS
            copy, receipt  | outbox receipt=a fresh        | a id=1 at=250 failed; outbox id=1 at=250          | a CONFIRMED; outbox FOREIGN
            copy, position | outbox receipt=outbox active  | a at=200; outbox id=1 at=250                      | a CONFIRMED; outbox FOREIGN
            copy, starting | outbox receipt=outbox active  | a; outbox id=1 at=250                             | a AMBIGUOUS; outbox AMBIGUOUS
            copy, a tie    | outbox receipt=outbox         | a id=1 at=250 failed; outbox id=1 at=260 failed   | a AMBIGUOUS; outbox AMBIGUOUS
            a leftover     | outbox active                 | a bound; b host=here failed                       | a CONFIRMED; b FOREIGN
            a successor    | outbox receipt=a fresh active | a bound host=here failed; b host=here at=200      | a FOREIGN; b CONFIRMED
            a correction   | outbox receipt=b fresh active | a bound id=1 at=250; b                            | a FOREIGN; b CONFIRMED
            the user's word| outbox receipt=b fresh active | a named; b                                        | a CONFIRMED; b FOREIGN
            shards         | s_1_of_2 active; s_2_of_2     | s-1-of-2 slot=s_1_of_2 host=db at=200; s-2-of-2 slot=s_2_of_2 host=db failed | s-1-of-2 CONFIRMED; s-2-of-2 CONFIRMED
            """)
    void evidenceDecidesBetweenEqualNames(String evidence, String slots, String connectors, String expected) {
        assertThat(new Scene(slots, connectors).standings()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "DB.example:5432, http://connect:8083, db.example:5432, true",
        "localhost:5432, http://127.0.0.1:8083, 127.0.0.1:5432, true",
        "localhost:5432, http://127.0.0.1:8083, localhost:5433, false",
        "localhost:5432, http://connect:8083, localhost:5432, false",
        "'one,two', http://connect:8083, two:5432, true"
    })
    void aLoopbackAddressCountsOnlyForALocalWorker(String servers, URI connect, String address, boolean expected) {
        DatabaseAddress database =
                new DatabaseAddress(PostgresUrl.parse("postgresql://app@" + servers + "/shop", Map.of()));

        assertThat(EvidenceReader.addresses(database, connect).contains(address))
                .isEqualTo(expected);
    }
}
