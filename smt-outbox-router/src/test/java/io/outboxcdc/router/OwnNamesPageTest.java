package io.outboxcdc.router;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;

/** Routes a row with each example of docs/how-to/install.md#use-your-own-names. */
class OwnNamesPageTest {

    private static final Pattern EXAMPLE = Pattern.compile("(?s)```json\\n(.*?)```");
    private static final Pattern OPTION = Pattern.compile("\"transforms\\.outbox\\.(\\S+)\": \"(.*)\"");

    @Test
    void theTopicFollowsThePattern() throws IOException {
        SourceRecord event = example(0).route(aRow().with("aggregate_type", "order"));

        assertThat(event.topic()).isEqualTo("shop.order.events");
    }

    @Test
    void aNameWithoutTheTypeIsTheTopicOfAllEvents() {
        SourceRecord event = RouterUnderTest.asShipped("route.topic.replacement", "shop.events")
                .route(aRow());

        assertThat(event.topic()).isEqualTo("shop.events");
    }

    @Test
    void aListedTypeIsItsOwnTopicAndAnotherIsADeadLetter() throws IOException {
        RouterUnderTest router = example(1);

        assertThat(router.route(aRow().with("aggregate_type", "orders")).topic())
                .isEqualTo("orders");
        assertThat(router.route(aRow().with("aggregate_type", "other")).topic()).isEqualTo("outbox.dead-letter");
    }

    @Test
    void anAddedColumnBecomesAHeader() throws IOException {
        SourceRecord event = example(2).route(aRow().with("tenant_id", Schema.STRING_SCHEMA, "acme"));

        assertThat(event.headers().lastWithName("tenant").value()).isEqualTo("acme");
    }

    @Test
    void theColumnsOfAnOwnTableAreMapped() throws IOException {
        OutboxRow row = aRow().table("events");
        List.of("ref", "kind", "entity", "type", "body")
                .forEach(column -> row.with(column, Schema.STRING_SCHEMA, "my-" + column));

        SourceRecord event = example(3).route(row);

        assertThat(event.topic()).isEqualTo("outbox.event.my-kind");
        assertThat(event.key()).isEqualTo("my-entity");
        assertThat(event.value()).isEqualTo("my-body");
        assertThat(event.headers().lastWithName("id").value()).isEqualTo("my-ref");
        assertThat(event.headers().lastWithName("eventType").value()).isEqualTo("my-type");
    }

    private static RouterUnderTest example(int index) throws IOException {
        String page = Files.readString(Path.of("../docs/how-to/install.md"));
        String settings = EXAMPLE.matcher(page.substring(page.indexOf("## Use your own names")))
                .results()
                .toList()
                .get(index)
                .group(1);
        return RouterUnderTest.asShipped(OPTION.matcher(settings)
                .results()
                .flatMap(option -> Stream.of(option.group(1), option.group(2)))
                .toArray(String[]::new));
    }
}
