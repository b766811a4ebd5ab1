// Migrates DATABASE_URL with the SQL files of the folder in the first argument, all in one transaction.
import { readdirSync, readFileSync } from 'node:fs';
import knex from 'knex';

const folder = process.argv[2];
const database = knex({ client: 'pg', connection: process.env.DATABASE_URL });
await database.migrate.latest({
  migrationSource: {
    getMigrations: async () => readdirSync(folder).sort(),
    getMigrationName: (file) => file,
    getMigration: async (file) => ({
      up: (transaction) => transaction.raw(readFileSync(`${folder}/${file}`, 'utf8')),
      down: async () => {},
    }),
  },
});
await database.destroy();
