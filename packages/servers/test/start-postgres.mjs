// Run by postgres.test.ts as a separate process: starts PostgreSQL, prints its details and waits.
import { startPostgres } from '../src/index.ts';

const [dataDirectory] = process.argv.slice(2);
const server = await startPostgres({ dataDirectory, durability: 'none', log: () => {} });
process.stdout.write(JSON.stringify({ pid: server.pid, url: server.url }));
process.once('SIGTERM', () => void server.stop());
