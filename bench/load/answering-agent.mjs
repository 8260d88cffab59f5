// An agent that probes a target named `?answered` once, and from then on answers for all of that name
// with what it saw. All else of it is real: its queue, canaries, seals, spool and receipts. So the rest of
// the network can be asked for more than this machine could probe. `npm run bench -- load --answered`.
import { readConfig, startAgent } from '@trustmonitor/agent';
import { runCheck } from '@trustmonitor/probes';
import { pino } from 'pino';

const config = readConfig(process.env);
const log = pino({ level: config.logLevel, base: { agent: config.agent } });
let seen = null;

async function answer(check, context) {
  if (!check.url?.endsWith('?answered')) return runCheck(check, context);
  if (seen !== null) return [{ ...seen, startedAtMs: Date.now() }];
  const attempts = await runCheck(check, context);
  if (attempts.length === 1 && attempts[0].outcome === 'up') [seen] = attempts;
  return attempts;
}

const agent = await startAgent(config, log, { runCheck: answer });
for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, () => void agent.stop().then(() => process.exit(0)));
}
