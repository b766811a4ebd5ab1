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
            its address            | debezium                   | a slot=debezium host=here               | a OURS
            its identifier         | debezium active            | a slot=debezium id=1 at=250             | a OURS
            its worker             | debezium missing           | a slot=debezium worker=here failed      | a OURS
            restored in place      | outbox missing receipt=a   | a worker=here id=1 at=400 doubted       | a OURS
            it reads a standby     | outbox receipt=a           | a worker=standby id=1 at=250            | a OURS
            only a receipt         | outbox receipt=a           | a                                       | a ASSUMED
            the slot follows it    | debezium active            | a slot=debezium at=200.5                | a OURS
            failed at the slot     | debezium                   | a slot=debezium worker=here failed      | a OURS
            silent but resumable   | debezium                   | a slot=debezium id=1 at=250             | a OURS
            its slot was dropped   | debezium missing           | a slot=debezium id=1 at=250 failed      | a OURS
            before a first offset  | outbox registered          | outbox failed                           | outbox ASSUMED
            only pg_monitor        | outbox                     | outbox failed                           | outbox ASSUMED
            names from init        | mail_outbox registered     | mail slot=mail_outbox failed            | mail ASSUMED
            the slot leads         | outbox registered active   | outbox at=150                           | outbox ASSUMED
            failover               | outbox receipt=a           | a id=1 at=400 failed         | a OURS
            upgrade, bound         | debezium missing           | a slot=debezium id=9 at=900 bound       | a OURS
            upgrade, receipt       | outbox missing receipt=a   | a id=9 at=900 failed                    | a OURS
            upgrade, address       | debezium missing           | a slot=debezium id=9 at=900 host=here   | a OURS
            named                  | debezium                   | a slot=debezium id=9 at=900 named       | a OURS
            """)
    void aLonePipelineIsWatched(String evidence, String slots, String connectors, String expected) {
        assertThat(new Scene(slots, connectors).standings()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            another database       | outbox registered          | outbox db=crm host=here                 | outbox FOREIGN
            even if it is named    | outbox registered          | outbox db=crm named                     | outbox FOREIGN
            another identifier     | outbox registered          | outbox id=9 at=200 failed               | outbox FOREIGN
            only names             | debezium active            | a slot=debezium at=250 failed           | a DOUBTFUL
            not even names         | debezium                   | outbox                                  | outbox DOUBTFUL
            past the end of WAL    | outbox registered          | outbox at=900 failed                    | outbox DOUBTFUL
            a failed original      | outbox missing receipt=a   | a worker=there id=1 at=250 failed       | a FOREIGN
            a new namesake         | outbox registered          | outbox worker=there failed              | outbox FOREIGN
            a copy without a slot  | outbox missing receipt=a   | a id=1 at=250                           | a DOUBTFUL
            a copy with a new slot | outbox receipt=a           | a id=1 at=150                           | a DOUBTFUL
            a copy that fell back  | outbox receipt=a           | a id=1 at=400                           | a DOUBTFUL
            a promoted copy        | outbox receipt=a           | a id=1 at=400                | a DOUBTFUL
            a copy from a dump     | outbox receipt=a           | a id=9 at=250                           | a DOUBTFUL
            the original has failed| outbox receipt=a           | a id=1 at=250 failed doubted            | a DOUBTFUL
            """)
    void anotherServersConnectorIsNotWatched(String evidence, String slots, String connectors, String expected) {
        assertThat(new Scene(slots, connectors).standings()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            identifiers    | outbox registered             | a id=1 at=250 failed; outbox id=9 at=250          | a OURS; outbox FOREIGN
            addresses      | outbox registered             | a host=here; outbox                               | a OURS; outbox FOREIGN
            workers        | outbox registered active      | a worker=here; outbox worker=there                | a OURS; outbox FOREIGN
            positions      | outbox registered active      | a at=200; outbox at=250                           | a DOUBTFUL; outbox DOUBTFUL
            a stock reader | debezium active               | a slot=debezium at=200 plain; b slot=debezium failed | a OURS; b FOREIGN
            no evidence    | outbox registered active      | a; outbox                                         | a DOUBTFUL; outbox DOUBTFUL
            copy, receipt  | outbox receipt=a              | a id=1 at=250 failed; outbox worker=there         | a OURS; outbox FOREIGN
            copy, worker   | outbox receipt=outbox active  | a worker=here; outbox id=1 at=250                 | a OURS; outbox FOREIGN
            copy, starting | outbox receipt=outbox active  | a; outbox id=1 at=250                             | a DOUBTFUL; outbox DOUBTFUL
            copy, a tie    | outbox receipt=outbox         | a id=1 at=250 failed; outbox id=1 at=260 failed   | a DOUBTFUL; outbox DOUBTFUL
            a leftover     | outbox active                 | a bound; b host=here failed                       | a OURS; b FOREIGN
            a successor    | outbox receipt=a       active | a bound host=here failed; b host=here at=200      | a FOREIGN; b OURS
            a correction   | outbox receipt=b active       | a bound id=1 at=250; b worker=here                | a FOREIGN; b OURS
            the user's word| outbox receipt=b       active | a named; b                                        | a OURS; b FOREIGN
            shards         | s_1_of_2 active; s_2_of_2     | s-1-of-2 slot=s_1_of_2 worker=here; s-2-of-2 slot=s_2_of_2 worker=here failed | s-1-of-2 OURS; s-2-of-2 OURS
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

        assertThat(ServerEvidence.addresses(database, connect).contains(address))
                .isEqualTo(expected);
    }
}
