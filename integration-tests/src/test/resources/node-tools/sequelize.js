import { DataTypes, Sequelize } from 'sequelize';

const sequelize = new Sequelize(process.env.DATABASE_URL, { logging: false });
const Event = sequelize.define('Event', {
  id: { type: DataTypes.UUID, primaryKey: true, defaultValue: Sequelize.literal('DEFAULT') },
  aggregateType: DataTypes.TEXT,
  aggregateId: DataTypes.TEXT,
  payload: DataTypes.JSONB,
}, { tableName: 'outbox', underscored: true, timestamps: false });

const event = await sequelize.transaction((transaction) =>
  Event.create({ aggregateType: 'order', aggregateId: '42', payload: { total: 1 } }, { transaction }));
console.log(event.id);
await sequelize.close();
