package io.outboxcdc.relay.publish;

import io.outboxcdc.router.internal.kafka.Brokers;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Decides whether the relay publishes in transactions, which some brokers can lose. Thread-safe. */
public final class TransactionCheck {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCheck.class);

    private static final String DEFECT = MarkerDefect.CODE + ": the brokers run Kafka 4.3 or 4.4, where "
            + MarkerDefect.EFFECT + ". If their release has the fix, set " + MarkerDefect.OPTION + " to it.";

    /** The values of {@code delivery.guarantee}. */
    public enum Guarantee {
        AUTO,
        EXACTLY_ONCE,
        AT_LEAST_ONCE
    }

    /** What the user has set. The strings may be empty. */
    public record Choice(Guarantee guarantee, String fixedRelease, String acceptedDefect) {}

    private final Admin admin;
    private final Choice choice;

    /** It stays set, because each answer comes from one broker, and brokers differ during an upgrade. */
    private final AtomicBoolean defective = new AtomicBoolean();

    public TransactionCheck(Admin admin, Choice choice) {
        this.admin = admin;
        this.choice = choice;
    }

    /** Asks the brokers, and returns whether to use transactions. Fails if Kafka is unavailable, or with the {@link #refusal}. */
    public boolean decide() {
        ask();
        refusal().ifPresent(reason -> {
            throw new KafkaException(reason);
        });
        return allowsTransactions();
    }

    /** Asks the brokers, whose upgrade need not interrupt any session. Keeps the last answer if they are unavailable. */
    public void refresh() {
        try {
            ask();
        } catch (KafkaException e) {
            LOG.debug("Cannot check the brokers' version.", e);
        }
    }

    /** According to the answers so far. */
    public boolean allowsTransactions() {
        return choice.guarantee() != Guarantee.AT_LEAST_ONCE && !defective.get();
    }

    /** Why the relay must not publish at all, according to the answers so far. */
    public Optional<String> refusal() {
        if (choice.guarantee() != Guarantee.EXACTLY_ONCE || !defective.get()) {
            return Optional.empty();
        }
        return Optional.of(DEFECT + " Otherwise remove delivery.guarantee=exactly-once, or take that risk with "
                + MarkerDefect.ACCEPT_OPTION + "=" + MarkerDefect.CODE + ".");
    }

    private void ask() {
        if (!allowsTransactions()) {
            return;
        }
        try {
            int level = Brokers.metadataLevel(admin);
            if (MarkerDefect.forbidsTransactions(level, choice.fixedRelease(), choice.acceptedDefect())
                    && !defective.getAndSet(true)
                    && refusal().isEmpty()) {
                LOG.info("Publishing at least once, without transactions. {}", DEFECT);
            }
        } catch (ExecutionException e) {
            throw new KafkaException("Cannot check the brokers' version: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
