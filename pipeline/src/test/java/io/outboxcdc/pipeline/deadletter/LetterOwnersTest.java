package io.outboxcdc.pipeline.deadletter;

import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class LetterOwnersTest {

    @ParameterizedTest
    @CsvSource({
        "app.outbox, true",
        "archive.rest, true",
        "app.outbox_p20260301, true",
        "app.outbox_mail, false",
        "other.outbox_20260301, false"
    })
    void aLetterOfAPartitionBelongsToItsOutboxEvenAfterThePartitionIsDropped(String table, boolean own) {
        TableName outbox = TableName.parse("app.outbox");
        List<CatalogTable.Relation> tree = List.of(
                new CatalogTable.Relation(outbox, true, true, true),
                new CatalogTable.Relation(TableName.parse("archive.rest"), false, true, true));
        LetterOwners owners = new LetterOwners(
                List.of(outbox),
                List.of(new CatalogTable(tree, List.of(), Optional.empty(), false, true, List.of(), false)));
        ConsumerRecord<String, String> record = new ConsumerRecord<>("dead", 0, 0, "", "");
        record.headers()
                .add("outbox.error.message", ("KEY_MISSING: row 1 of table " + table + ": no key").getBytes(UTF_8));
        ConsumerRecord<String, String> reworded = new ConsumerRecord<>("dead", 0, 0, "", "");
        reworded.headers()
                .add("outbox.error.message", "A row of table other.table: no key".getBytes(UTF_8))
                .add("outbox.source.table", table.getBytes(UTF_8));

        assertThat(owners.of(new DeadLetter(record))).isEqualTo(own ? Optional.of(outbox) : Optional.empty());
        assertThat(owners.of(new DeadLetter(reworded))).isEqualTo(owners.of(new DeadLetter(record)));
        assertThat(new DeadLetter(reworded).fingerprint()).isEqualTo(new DeadLetter(record).fingerprint());
    }
}
