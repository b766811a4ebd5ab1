package io.outboxcdc.boot

import io.outboxcdc.spring.AggregateEvent
import io.outboxcdc.spring.OutboxPublisher
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.kafka.annotation.KafkaListener
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.support.TransactionTemplate

@JvmInline
value class CartId(val value: Long) {
    override fun toString() = value.toString()
}

@AggregateEvent(aggregateType = "cart", aggregateId = "cartId")
data class ItemAdded(val cartId: CartId, val item: String)

@JvmInline
value class BareId(val value: Long)

@AggregateEvent(aggregateType = "cart", aggregateId = "cartId")
data class CartEmptied(val cartId: BareId)

@AggregateEvent(aggregateType = "cart", aggregateId = "cartId")
data class CartLost(val cartId: BareId?)

open class Carts(private val outbox: OutboxPublisher, private val jdbc: JdbcTemplate) {

    @Transactional
    open fun add(cart: CartId, item: String) {
        outbox.publish(ItemAdded(cart, item))
    }

    @KafkaListener(topics = ["\${topic}"], containerFactory = "inboxContainerFactory")
    open fun on(event: ItemAdded) {
        jdbc.update("INSERT INTO effect VALUES (?)", "${event.cartId} ${event.item}")
    }
}

private class Fixture : ListenerFixture()

@ExtendWith(Broker.Shutdown::class)
@Tag("full")
class KotlinIT {

    private val test = Fixture()

    @Test
    fun aValueClassGivesOneKeyAndOneLockOrIsRefused() = withApplication { outbox, transaction ->
        transaction.executeWithoutResult {
            outbox.publish(ItemAdded(CartId(7), "book"))
            outbox.publish(CartEmptied(BareId(7)))
            outbox.publish("cart", CartId(7), "Viewed", 1)
            outbox.lock("cart", CartId(7))
            assertThat(test.column("SELECT objid FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock'")).hasSize(1)

            listOf(
                { outbox.publish("cart", BareId(7), "Viewed", 1) },
                { outbox.lock("cart", BareId(7)) },
                { outbox.publish(CartLost(BareId(7))) },
            ).forEach { call -> assertThatThrownBy { call() }.hasMessageContainingAll("BareId", "value class") }
        }

        assertThat(test.column("SELECT aggregate_id FROM outbox")).containsExactly("7", "7", "7")
    }

    @Test
    fun aListenerReadsWhatWasPublished() = withApplication { _, _ ->
        test.context.getBean(Carts::class.java).add(CartId(7), "book")

        test.send("7", "ItemAdded", test.column("SELECT payload FROM outbox").single())

        test.awaitEffects("7 book")
    }

    private fun withApplication(body: (OutboxPublisher, TransactionTemplate) -> Unit) {
        test.start(Carts::class.java, "outbox.sql.init=without-slot")
        try {
            body(test.context.getBean(OutboxPublisher::class.java), test.context.getBean(TransactionTemplate::class.java))
        } finally {
            test.stop()
        }
    }
}
