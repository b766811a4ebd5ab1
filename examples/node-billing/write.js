import { pool, transaction } from './database.js';

const [number, total] = process.argv.slice(2);
if (!number || !/^\d+(\.\d+)?$/.test(total ?? '')) {
  console.error('Usage: node write.js ORDER_NUMBER TOTAL, for example: node write.js 42 12.50');
  process.exit(2);
}

await transaction(async (client) => {
  // Writing the order's row first locks the aggregate.
  await client.query('INSERT INTO billing.orders (number, total) VALUES ($1, $2)', [number, total]);
  await client.query(
    'INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ($1, $2, $3, $4)',
    ['order', number, 'OrderPlaced', JSON.stringify({ total })],
  );
});
await pool.end();
console.log(`Placed order ${number}`);
