import { DataSource, EntitySchema } from 'typeorm';

const Event = new EntitySchema({
  name: 'outbox',
  columns: {
    id: { type: 'uuid', primary: true, generated: 'uuid' },
    aggregateType: { type: 'text', name: 'aggregate_type' },
    aggregateId: { type: 'text', name: 'aggregate_id' },
    payload: { type: 'jsonb' },
  },
});
const source = await new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Event] }).initialize();

const result = await source.transaction((manager) =>
  manager.insert(Event, { aggregateType: 'order', aggregateId: '42', payload: { total: 1 } }));
console.log(result.identifiers[0].id);
await source.destroy();
