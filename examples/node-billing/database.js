import pg from 'pg';

// Without DATABASE_URL, pg reads PGHOST and the other libpq variables.
export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// An 'error' event without a listener ends the process. The pool replaces a lost connection.
pool.on('connect', (client) => client.on('error', (error) => console.error(`Database connection lost: ${error.message}`)));
pool.on('error', () => {});

/**
 * Runs the work in one transaction. The work must not swallow SQL errors, after which COMMIT rolls back.
 * @param {(client: pg.PoolClient) => Promise<void>} work
 */
export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await work(client);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    client.release(true); // Closing the connection rolls back.
    throw error;
  }
}
