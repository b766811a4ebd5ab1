package io.outboxcdc.it.sql.inbox;

import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.InboxRetention;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.client.inbox.WaitingMessages;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A claim means that the effect of one event happened. */
class InboxClaimsIT extends InboxFixture {

    private static final String RANDOM_ID = "c4531fab-86cc-4040-898f-b1439628a623";

    private static final MessageHandler HANDLE = (connection, message) ->
            effect(BILLING, message.topic() + " " + message.id()).apply(connection);
    private static final MessageHandler HANDLE_KEY =
            (connection, message) -> effect(BILLING, message.keyText().orElseThrow() + " " + message.id())
                    .apply(connection);
    private static final MessageHandler FAIL = (connection, message) -> {
        throw new IllegalStateException("unreadable");
    };

    @Test
    void equalIdsOfTwoTopicsAreTwoEventsUnlessTheyAreRandom() throws Exception {
        for (String id : List.of("1", RANDOM_ID)) {
            receive(HANDLE, id, "orders", "invoices", "orders", "invoices");
        }

        assertThat(effects()).containsExactly("invoices 1", "orders 1", "orders " + RANDOM_ID);
    }

    @Test
    void failedMessagesOfTwoTopicsWithOneIdAreBothKept() throws Exception {
        receive(FAIL, "1", "orders", "invoices");

        assertThat(WaitingMessages.of(consumer, "billing").retry("1")).isTrue();
        handleStored(HANDLE);

        assertThat(effects()).containsExactly("invoices 1", "orders 1");
    }

    @Test
    void equalIdsOfTwoKeysInOneTopicAreTwoEventsUnlessTheyAreRandom() throws Exception {
        for (String id : List.of("1", RANDOM_ID)) {
            receiveKeys(HANDLE_KEY, id, "a", "b", "a", "b");
        }

        assertThat(effects()).containsExactly("a 1", "a " + RANDOM_ID, "b 1");
    }

    @Test
    void failedMessagesOfTwoKeysWithOneIdAreBothKept() throws Exception {
        receiveKeys(FAIL, "1", "a", "b");

        WaitingMessages.of(consumer, "billing").retry("1");
        handleStored(HANDLE_KEY);

        assertThat(effects()).containsExactly("a 1", "b 1");
    }

    @Test
    void skippingAMessageKeepsTheClaimOfAnotherKey() throws Exception {
        receiveKeys(HANDLE_KEY, "1", "a");
        receiveKeys(BILLING::release, "1", "b");

        receiveKeys(HANDLE_KEY, "1", "a", "b");

        assertThat(effects()).containsExactly("a 1", "b 1");
    }

    /** Clients before 0.13.0 claim an id for a whole topic, and look only for its name. */
    @Test
    void claimsWithAndWithoutAKeyMatchEachOther() throws Exception {
        database.run("INSERT INTO inbox (consumer, message_id, topics) VALUES ('billing', '1', '{orders}')");
        receive(HANDLE, "1", "invoices");
        receiveKeys(HANDLE_KEY, "1", "a");
        receiveKeys(HANDLE_KEY, "2", "a");

        assertThat(effects()).containsExactly("a 2", "invoices 1");
        assertThat(database.query("SELECT message_id FROM inbox WHERE topics @> '{orders}' ORDER BY 1"))
                .containsExactly("1", "2");
    }

    /** Earlier clients and consumers in other languages claim an id without a topic, as {@code deliver} does. */
    @Test
    void claimsWithAndWithoutATopicMatchEachOther() throws Exception {
        deliver(BILLING, "1");
        receive(HANDLE, "1", "orders");
        receive(HANDLE, "2", "orders");

        assertThat(deliver(BILLING, "2")).isFalse();
        assertThat(effects()).containsExactly("1", "orders 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", RANDOM_ID})
    void aSkippedMessageIsHandledOnceAfterItsReplay(String id) throws Exception {
        receive(BILLING::release, id, "orders");
        receive(FAIL, id, "orders");
        WaitingMessages.of(consumer, "billing").retry(id);
        handleStored(BILLING::release);

        receive(HANDLE, id, "orders", "orders");

        assertThat(effects()).containsExactly("orders " + id);
    }

    @Test
    void skippingAMessageKeepsTheClaimOfAnotherTopic() throws Exception {
        receive(HANDLE, "1", "orders");
        receive(BILLING::release, "1", "invoices");

        receive(HANDLE, "1", "orders", "invoices");

        assertThat(effects()).containsExactly("invoices 1", "orders 1");
    }

    @Test
    void theConsumersRoleDeletesExpiredClaimsAndASharedIdExpiresWithItsLastEvent() throws Exception {
        receive(HANDLE, "1", "orders");
        receive(HANDLE, "2", "orders");
        database.run("UPDATE inbox SET claimed_at = now() - interval '31 days'");
        receive(HANDLE, "2", "invoices");

        InboxRetention.of(consumer, "billing", InboxRetention.DEFAULT_WINDOW).forget();

        assertThat(database.query("SELECT message_id FROM inbox")).containsExactly("2");
    }

    @Test
    void aMessageIsOverdueAfterItHasWaitedLong() throws Exception {
        WaitingMessages messages = WaitingMessages.of(consumer, "billing");
        receive(FAIL, "1", "orders");
        receive(HANDLE, "2", "orders");
        assertThat(messages.overdue()).isZero();

        database.run("UPDATE inbox_message SET stored_at = now() - interval '16 minutes'");

        assertThat(messages.overdue()).isEqualTo(2);
        assertThat(WaitingMessages.of(consumer, "mail").overdue()).isZero();
    }

    /** A plan that is cached while the table is empty also serves a later backlog. */
    @ParameterizedTest
    @ValueSource(strings = {"force_generic_plan", "force_custom_plan"})
    void theLookupAfterAClaimUsesTheLaneIndexOfAnEmptyTable(String plans) throws Exception {
        database.run(
                "VACUUM ANALYZE inbox_message",
                "ALTER ROLE worker SET random_page_cost = 100",
                "ALTER ROLE worker SET plan_cache_mode = " + plans);

        receive((connection, _) -> connection.createStatement().execute("""
                        INSERT INTO effect SELECT 'billing', relname FROM pg_class
                        WHERE starts_with(relname, 'inbox_message') AND pg_stat_get_xact_numscans(oid) > 0"""), RANDOM_ID, "orders");

        assertThat(effects()).containsExactly("inbox_message_lane");
    }

    private void receive(MessageHandler handler, String id, String... topics) throws SQLException {
        for (String topic : topics) {
            receiveRecord(handler, id, topic, "key");
        }
    }

    private void receiveKeys(MessageHandler handler, String id, String... keys) throws SQLException {
        for (String key : keys) {
            receiveRecord(handler, id, "orders", key);
        }
    }

    private void receiveRecord(MessageHandler handler, String id, String topic, String key) throws SQLException {
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(topic, 0, 0, key.getBytes(UTF_8), new byte[1]);
        record.headers().add("id", id.getBytes(UTF_8));
        InboxReceiver.of(consumer, BILLING, RetryPolicy.forever(), handler).receive(record);
    }

    private void handleStored(MessageHandler handler) throws SQLException {
        InboxReceiver receiver = InboxReceiver.of(consumer, BILLING, RetryPolicy.forever(), handler);
        boolean due = true;
        while (due) {
            due = receiver.retryDue();
        }
    }

    private List<String> effects() throws SQLException {
        return database.query("SELECT message_id FROM effect ORDER BY message_id COLLATE \"C\"");
    }
}
