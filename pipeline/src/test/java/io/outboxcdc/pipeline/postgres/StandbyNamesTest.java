package io.outboxcdc.pipeline.postgres;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class StandbyNamesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                | 0 | false | false
            db2                               | 1 | false | true
            DB2, db3                          | 1 | false | true
            2                                 | 1 | false | true
            any1                              | 1 | false | true
            "a,*", "b ""(*)"" c"              | 1 | false | true
            *                                 | 1 | true  | false
            "*"                               | 1 | true  | false
            db2,*                             | 1 | true  | false
            "debezium streaming"              | 1 | true  | false
            2(db2,db3)                        | 2 | false | true
            any 1 (*)                         | 1 | true  | false
            FIRST 2 (db2, *)                  | 2 | true  | false
            reports                           | 1 | false | false
            ANY 1 (db2, reports)              | 1 | false | false
            ANY 2 (db2, reports)              | 2 | false | true
            """)
    void theSettingIsReadAsPostgresReadsIt(String setting, int required, boolean connector, boolean standby) {
        StandbyNames names = StandbyNames.parse(setting);

        assertThat(names.required()).isEqualTo(required);
        assertThat(names.matches(StandbyNames.CONNECTOR)).isEqualTo(connector);
        assertThat(names.requiresStandby(List.of("reports"))).isEqualTo(standby);
    }
}
