package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class ShardChecksTest {

    @ParameterizedTest
    @CsvSource({
        "SHARD_NAMES, publication.name=outbox_2_of_2",
        "SHARD_NAMES, publication.name=outbox",
        "SHARD_TABLE_FREE, transforms.outbox.message.prefix=outbox",
        "SHARD_KEY, transforms.outbox.table.field.event.key=tenant"
    })
    void aSettingThatBreaksShardsIsRefused(String code, String setting) {
        Pipeline shard = Shipped.with("slot.name=outbox_1_of_2", "publication.name=outbox_1_of_2", setting);

        assertThat(Checks.run(shard, Facts.none("outbox-1-of-2")))
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .contains(code);
    }

    @Test
    void withoutTheDatabaseAShardIsNotStartedBesideTheFormerConnector() {
        Pipeline former = Shipped.with();
        Facts facts = new Facts(
                "outbox-1-of-2",
                List.of(ConnectorFacts.assumed("outbox", former.settings().raw())),
                Optional.empty(),
                Optional.empty());

        assertThat(Checks.run(former.ofShard(Shard.of("outbox_1_of_2")), facts))
                .extracting(Problem::code)
                .contains(Checks.CUTOVER_PENDING);
    }
}
