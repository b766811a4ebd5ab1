package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/**
 * Deduplicates messages by recording each id (a claim) in the same transaction as the message's effect. If two
 * transactions claim one message, the second waits, and sees a duplicate if the first commits.
 *
 * <p>Needs the tables of {@code sql/application/inbox.sql}. Thread-safe, with one connection per thread.
 */
public final class Inbox {

    /**
     * Turns {@code synchronous_commit} on for a transaction with a claim, if it is off. A server crash could otherwise
     * lose the claim and its effect after their Kafka offset was committed.
     */
    private static final String DURABLE_COMMIT = """
            CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) = 'on'
                ELSE true END""";

    private static final String CLAIM =
            "INSERT INTO %s (consumer, message_id) SELECT ?, ? WHERE %s ON CONFLICT DO NOTHING";

    /** Inserts the ids in sorted order, so that two batches with the same messages cannot deadlock. */
    private static final String CLAIM_ALL = """
            INSERT INTO %s (consumer, message_id)
            SELECT ?, id FROM unnest(?::text[]) AS id WHERE %s ORDER BY id
            ON CONFLICT DO NOTHING RETURNING message_id""";

    /**
     * As {@link #CLAIM_ALL}, for {@link Claim}s. Events with one id share a row, which lists their topics and lanes. A row without
     * topics stands for all topics, and a topic without lanes for all its keys, so the claims of other clients match too.
     */
    private static final String CLAIM_IN_TOPICS = """
            INSERT INTO %s AS stored (consumer, message_id, topics)
            SELECT ?, id, nullif(ARRAY[topic, lane], '{"",""}') FROM %s AS asked (id, topic, lane) WHERE %s ORDER BY id
            ON CONFLICT (consumer, message_id) DO UPDATE SET topics = stored.topics || excluded.topics, claimed_at = now()
            WHERE NOT stored.topics @> excluded.topics AND (excluded.topics[1] <> ALL (stored.topics)
                OR EXISTS (SELECT FROM unnest(stored.topics) AS lane WHERE starts_with(lane, excluded.topics[1] || '/')))
            RETURNING message_id""";

    private static final String RELEASE = """
            DELETE FROM %s WHERE consumer = ? AND message_id = ? AND (topics IS NULL OR topics <@ ARRAY[?::text, ?::text])""";

    /** Removes the lane, and with its last lane the topic. */
    private static final String RELEASE_LANE = """
            UPDATE %s SET topics = CASE
                WHEN EXISTS (SELECT FROM unnest(topics) AS other WHERE other <> lane AND starts_with(other, topic || '/'))
                THEN array_remove(topics, lane) ELSE array_remove(array_remove(topics, lane), topic) END
            FROM (VALUES (?, ?, ?::text, ?::text)) AS released (name, id, topic, lane)
            WHERE consumer = name AND message_id = id""";

    private final String consumer;
    private final TableName table;

    private Inbox(String consumer, TableName table) {
        this.consumer = consumer;
        this.table = table;
    }

    /**
     * Returns a consumer's inbox in {@code public.inbox}. Each consumer name handles a message once.
     *
     * @throws IllegalArgumentException if the name is blank
     */
    public static Inbox of(String consumer) {
        return of(consumer, TableName.INBOX);
    }

    /** Returns a consumer's inbox in another table. */
    public static Inbox of(String consumer, TableName table) {
        if (consumer.isBlank()) {
            throw new IllegalArgumentException("The consumer has no name. Use a stable one, such as its group id.");
        }
        return new Inbox(consumer, table);
    }

    /** The inbox table. */
    public TableName table() {
        return table;
    }

    /** The consumer's name. */
    public String consumer() {
        return consumer;
    }

    /**
     * Claims a message in the caller's transaction. Apply its effect in the same transaction.
     *
     * @param messageId must be valid in the database encoding; UTF-8 allows everything but U+0000
     * @return false for a duplicate, which the caller must skip
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws SQLException if the statement fails; roll back the transaction
     */
    public boolean claim(Connection connection, String messageId) throws SQLException {
        return claim(connection, messageId, new RoundTrip());
    }

    private boolean claim(Connection connection, String messageId, RoundTrip following) throws SQLException {
        requireTransaction(connection);
        AtomicBoolean first = new AtomicBoolean();
        new RoundTrip()
                .add(
                        CLAIM.formatted(table.sql(), DURABLE_COMMIT),
                        Arrays.asList(consumer, messageId),
                        executed -> first.set(executed.getUpdateCount() == 1))
                .then(following)
                .run(connection);
        return first.get();
    }

    /**
     * Claims several messages with one statement, in the caller's transaction.
     *
     * @return the new ids; the others are duplicates
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws SQLException if the statement fails; roll back the transaction
     */
    public Set<String> claimAll(Connection connection, Collection<String> messageIds) throws SQLException {
        requireTransaction(connection);
        if (messageIds.isEmpty()) {
            return new HashSet<>();
        }
        Set<String> all = new HashSet<>(messageIds);
        Set<String> claimed = new HashSet<>();
        List<Object> parameters = List.of(consumer, connection.createArrayOf("text", messageIds.toArray()));
        new RoundTrip()
                .query(
                        CLAIM_ALL.formatted(table.sql(), DURABLE_COMMIT),
                        parameters,
                        row -> claimed.add(requireUnchanged(row.getString(1), all)))
                .run(connection);
        return claimed;
    }

    /** Claims the messages and then runs {@code following}, in one round trip. Returns the new claims, in a modifiable set. */
    Set<Claim> claimMessages(Connection connection, List<InboxMessage> messages, RoundTrip following)
            throws SQLException {
        Set<Claim> claimed = new HashSet<>();
        List<Claim> remaining = messages.stream().map(Claim::of).toList();
        // The server prepares the update of a claim's topics at each execution, and a generated UUID never needs it.
        if (remaining.size() == 1 && remaining.getFirst().topic().isEmpty()) {
            return claim(connection, remaining.getFirst().id(), following) ? new HashSet<>(remaining) : claimed;
        }
        RoundTrip statements = new RoundTrip();
        // A statement cannot change a row twice. The first one locks every id, so the others cannot deadlock.
        while (!remaining.isEmpty()) {
            Map<String, Claim> byId = new HashMap<>();
            remaining.forEach(claim -> byId.putIfAbsent(claim.id(), claim));
            remaining = remaining.stream()
                    .filter(claim -> !claim.equals(byId.get(claim.id())))
                    .toList();
            ParameterRows<Claim> asked = new ParameterRows<>(List.copyOf(byId.values()))
                    .column("text", Claim::id)
                    .column("text", Claim::topic)
                    .column("text", Claim::lane);
            statements.query(
                    CLAIM_IN_TOPICS.formatted(table.sql(), asked.sql(), DURABLE_COMMIT),
                    asked.values(List.of(consumer), List.of()),
                    row -> claimed.add(byId.get(requireUnchanged(row.getString(1), byId.keySet()))));
        }
        statements.then(following).run(connection);
        return claimed;
    }

    /**
     * Removes a message's claim, so that a replay is handled. Call it in a {@link MessageHandler} that skips the message, for
     * example because it does not know the event type yet.
     *
     * @param connection the handler's connection
     */
    public void release(Connection connection, InboxMessage message) throws SQLException {
        Claim claim = Claim.of(message);
        List<Object> key = List.of(consumer, claim.id(), claim.topic(), claim.lane());
        IndexPlans.around(new RoundTrip()
                        .add(RELEASE.formatted(table.sql()), key, executed -> {})
                        .add(RELEASE_LANE.formatted(table.sql()), key, executed -> {}))
                .run(connection);
    }

    /**
     * Some encodings, such as EUC_JP, return a different character than was stored. The claim would then match no
     * message, and its message would be skipped as a duplicate.
     */
    private static String requireUnchanged(String claimed, Set<String> messageIds) throws SQLException {
        if (!messageIds.contains(claimed)) {
            throw new SQLException(
                    "The database encoding changed a message id to: " + claimed, StorableIds.UNTRANSLATABLE_CHARACTER);
        }
        return claimed;
    }

    /**
     * Claims a message and applies its effect in a new transaction. If the effect throws, both are rolled back.
     *
     * @param effect can run again after a failure; only writes on its connection take effect once
     * @return false for a duplicate, whose effect did not run
     * @throws Exception if the effect or the database fails
     */
    public boolean handleOnce(DataSource dataSource, String messageId, Effect effect) throws Exception {
        try (Transaction transaction = Transaction.begin(dataSource)) {
            boolean first = claim(transaction.connection(), messageId, transaction.commitGuard());
            if (first) {
                effect.apply(transaction.forHandlers());
                transaction.commit();
            } else {
                transaction.rollBack();
            }
            return first;
        }
    }

    /** The effect of a message, applied in the transaction of its claim. */
    @FunctionalInterface
    public interface Effect {

        /** Writes on {@code connection}. Must not commit, roll back or close it. */
        void apply(Connection connection) throws Exception;
    }

    private static void requireTransaction(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "The connection is in auto-commit mode, so the claim would be committed separately from the"
                            + " effect, and a failure in between would lose the message. Claim and process the message in one"
                            + " transaction: call connection.setAutoCommit(false), or use your framework's transaction.");
        }
    }
}
