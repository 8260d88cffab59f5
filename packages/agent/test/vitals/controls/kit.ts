/** An agent's controls in a made-up network. No packet goes to its addresses. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createGuard, emptyPhases, type Attempt } from '@trustmonitor/probes';
import { FAILURE_CLASSES, type FailureClass, type Observation } from '@trustmonitor/protocol';
import { onTestFinished } from 'vitest';
import { Controls, type ControlsOptions } from '../../../src/vitals/controls/controls.ts';
import { locate, type Symptom } from '../../../src/vitals/controls/endpoints.ts';
import { Memory } from '../../../src/vitals/controls/memory.ts';
import { httpCheck } from '../../kit/network.ts';

export function failed(name: FailureClass, address?: string, seen: Partial<Observation> = {}) {
  return {
    outcome: 'down',
    failure: { class: name, attribution: FAILURE_CLASSES[name].attribution, detail: '' },
    phases: emptyPhases(),
    response: address
      ? { address, addresses: [address], redirects: [], status: null, ...seen }
      : null,
  } as unknown as Attempt;
}

export const up = (address: string): Attempt => ({
  ...failed('server_error', address, { status: 200 }),
  outcome: 'up',
  failure: null,
});

export async function startControls(options: Partial<ControlsOptions> = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'tm-controls-'));
  let memory: Memory | undefined;
  onTestFinished(async () => {
    await memory?.flush();
    await rm(folder, { recursive: true });
  });
  const start = async (): Promise<Controls> => {
    await memory?.flush();
    memory = await Memory.open(folder);
    return new Controls({
      canaries: null,
      isPrivate: () => false,
      memory,
      hasRoute: () => Promise.resolve(agent.hasRoute),
      guard: createGuard({ allow: ['127.0.0.0/8'] }),
      askEndpoint(target, isOnWay) {
        const { host } = locate(target);
        if (!isOnWay(host)) return Promise.resolve([]);
        agent.asked.push(host);
        const symptom = agent.fails(host);
        return Promise.resolve(symptom && [{ symptom, detail: `${host}: ${symptom}` }]);
      },
      ...options,
    });
  };
  const agent = {
    controls: await start(),
    /** How a new connection to this address fails. */
    fails: (_address: string): Symptom | null => null,
    asked: [] as string[],
    isRepeated: false,
    hasRoute: true,
    restart: async () => void (agent.controls = await start()),
    /** The agent's own fault, `target` or `nobody`. */
    async blames(last: Attempt, host = 'shop.test', beganAt = performance.now()) {
      const { isRepeated } = agent;
      const check = httpCheck(`http://${host}/`);
      const judged = await agent.controls.judge({ beganAt, check, last, isRepeated });
      const isUnclear = last.outcome === 'abstain' && judged?.isTargets !== true;
      return judged?.fault?.kind ?? (isUnclear ? 'nobody' : 'target');
    },
    async hears(...addresses: string[]) {
      for (const [i, address] of addresses.entries())
        await agent.blames(up(address), `site${i}.test`);
    },
    listFaults: () => agent.controls.report().map(({ kind }) => kind),
  };
  return agent;
}
