// Run by nats.test.ts as a separate process: starts a nats-server, prints its pid and waits.
import { startNatsServer } from '../src/index.ts';

const [binary, directory, nkey] = process.argv.slice(2);
const server = await startNatsServer({
  binary,
  directory,
  config: { users: [{ nkey, publish: [], subscribe: [] }] },
  log: () => {},
});
process.stdout.write(JSON.stringify({ pid: server.pid }));
process.once('SIGTERM', () => void server.stop());
