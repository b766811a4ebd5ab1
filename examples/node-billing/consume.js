import { setTimeout } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { pool, transaction } from './database.js';

const CONSUMER = 'billing';
const TOPIC = process.env.TOPIC ?? 'outbox.event.order';

/**
 * KafkaJS commits the offset only after this returns, and redelivers the message if it throws.
 * @param {kafkajs.EachMessagePayload} delivery
 */
async function eachMessage({ topic, partition, message }) {
  if (message.headers?.eventType?.toString() !== 'OrderPlaced') return;
  const id = message.headers.id?.toString();
  if (!id) throw new Error(`${topic}-${partition}@${message.offset} has no id header`);

  await transaction(async (client) => {
    const claim = await client.query(
      'INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING',
      [CONSUMER, id],
    );
    if (claim.rowCount === 0) return;
    const { total } = JSON.parse(String(message.value));
    await client.query('INSERT INTO billing.invoices (order_number, total) VALUES ($1, $2)', [String(message.key), total]);
  });
}

const kafka = new kafkajs.Kafka({ brokers: (process.env.KAFKA_BOOTSTRAP_SERVERS ?? 'localhost:9092').split(',') });

// The connector creates the topic with the first event, and KafkaJS cannot subscribe before that.
const admin = kafka.admin();
await admin.connect();
while (!(await admin.listTopics()).includes(TOPIC)) {
  console.log(`Waiting for topic ${TOPIC}`);
  await setTimeout(2000);
}
await admin.disconnect();

const consumer = kafka.consumer({
  groupId: CONSUMER,
  readUncommitted: false, // read_committed
  sessionTimeout: 10_000, // Takeover time after a crash. Keep it above the slowest message.
  allowAutoTopicCreation: false,
});
// After a fatal error, such as an unsupported codec, KafkaJS stops without failing the process.
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (!payload.restart) process.exit(1);
});
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => consumer.disconnect().finally(() => pool.end()));
}

await consumer.connect();
await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
await consumer.run({ eachMessage });
