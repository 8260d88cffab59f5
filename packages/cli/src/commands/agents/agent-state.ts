/** An agent's state in a few words. */
import { SELF_TESTS, isForecast, type AgentResource, type Shortage } from '@trustmonitor/protocol';
import type { Cell } from '@trustmonitor/cli-base/output/table';

const STATES = {
  alive: { text: 'alive', colour: 'green' },
  lost: { text: 'lost', colour: 'red' },
  never_seen: { text: 'never seen', colour: 'dim' },
} as const;

/** An agent shows as draining until it confirms that it takes no jobs. */
export function stateCell({ state, drain, regionDrained, shortages }: AgentResource): Cell {
  const shortage = state === 'alive' ? shortages.find((one) => !isForecast(one)) : undefined;
  if (shortage !== undefined) return { text: nameShortage(shortage), colour: 'red' };
  if (drain !== null && state === 'alive') {
    return { text: drain.confirmed ? 'drained' : 'draining', colour: 'yellow' };
  }
  return regionDrained
    ? { ...STATES[state], text: `${STATES[state].text}, region drained` }
    : STATES[state];
}

const nameShortage = ({ kind }: Shortage): string =>
  kind === 'disk' || SELF_TESTS.some((test) => test === kind) ? `${kind} fails` : `low on ${kind}`;
