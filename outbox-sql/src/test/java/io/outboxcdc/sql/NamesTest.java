package io.outboxcdc.sql;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class NamesTest {

    @ParameterizedTest
    @CsvSource({
        "events,public,events",
        "Shop.Events,shop,events",
        "\"a.b\".\"C\"\"d\",a.b,C\"d",
        "my-shop.ÄB,my-shop,Äb"
    })
    void tableNamesAreReadAsInSql(String text, String schema, String table) {
        TableName name = TableName.parse(text);

        assertThat(name).isEqualTo(new TableName(schema, table)).isEqualTo(TableName.parse(name.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.", "a.b.c", "\"a", "a;b", "\"\""})
    void malformedTableNamesAreRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> TableName.parse(text));
    }

    @Test
    void anUnqualifiedNameCanBeLeftToTheSearchPath() {
        assertThat(TableName.toSql("order")).isEqualTo("\"order\"");
        assertThat(TableName.toSql("shop.order")).isEqualTo("\"shop\".\"order\"");
    }

    @Test
    void rewritingEscapesForIdentifiersLiteralsAndFormats() {
        assertThat(new TableName("5%", "o'$1")
                        .replaceStandardNames(
                                "public.outbox 'outbox_cdc.outbox_slot' 'public.%I' public.outboxes", false))
                .isEqualTo("\"5%\".\"o'$1\" '\"o''$1_cdc_5%\".\"o''$1_slot\"' '\"5%%\".%I' public.outboxes");
    }

    @Test
    void aLiteralEscapesBothKindsOfQuote() {
        assertThat(new TableName("a\"b", "o'x").literal()).isEqualTo("'\"a\"\"b\".\"o''x\"'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"public.outbox", "shop.outbox", "shop.\"Order Events\""})
    void lockKeysMatchThoseInTheScripts(String name) {
        TableName table = TableName.parse(name);
        SqlScripts scripts = SqlScripts.bundled().named(PipelineNames.of("shop").withOutbox(table));

        assertThat(String.join("\n", scripts.texts().values()))
                .contains("hashtext('" + table.relayLockKey() + "')", "('" + table.maintenanceLockKey() + "'");
    }

    @Test
    void serverWideNamesDeriveFromThePipelineName() {
        PipelineNames names = PipelineNames.of("order-service");

        assertThat(names.role("cdc")).isEqualTo("order_service_outbox_cdc");
        assertThat(names.slot()).isEqualTo("order_service_outbox");
        assertThat(names.eventTopicPrefix()).isEqualTo("order-service.event.");
        assertThat(PipelineNames.STANDARD.role("cdc")).isEqualTo("outbox_cdc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"o'x", "a$b", "5%", "a\nb", "a.b", "a2345678901234567890123456789012345678901"})
    void namesThatScriptsCannotHoldAreRefused(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> PipelineNames.of(name));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PipelineNames.STANDARD.withOutbox(new TableName("s", name)));
    }
}
