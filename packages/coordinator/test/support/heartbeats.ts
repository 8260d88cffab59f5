/** Heartbeat monitors and their pings, for tests. */
import type { IncidentResource, MonitorResource } from '@trustmonitor/protocol';
import { expect } from 'vitest';
import type { testNetwork } from './network.ts';

/** Silence is noticed after two seconds, and confirmed at once. */
export const QUICK = {
  type: 'heartbeat',
  interval: '1s',
  confirm: { rounds: 2, after: '0s' },
  heartbeat: { period: '1s', grace: '1s' },
};
/** Enough grace for a busy machine. */
export const PATIENT = { period: '1s', grace: '3s' };
/** Only pings change its state during the test. */
export const DAILY = { ...QUICK, interval: '1h', heartbeat: { period: '1d' } };

/** Drops the public origin, so that pings go to the running coordinator. */
export const pathOf = ({ pingUrl }: MonitorResource): string => new URL(pingUrl ?? '').pathname;

export function heartbeatsOf(network: Awaited<ReturnType<typeof testNetwork>>) {
  async function write(id: string, settings: Record<string, unknown>): Promise<MonitorResource> {
    const body = { name: id, ...settings };
    const answer = await network.api.call<MonitorResource>('PUT', `/v1/monitors/${id}`, { body });
    expect(answer.status, answer.text).toBe(200);
    return answer.body;
  }

  async function ping(path: string, init: RequestInit = {}): Promise<number> {
    const { status } = await fetch(network.api.url + path, init);
    return status;
  }

  async function dueAt(id: string): Promise<number> {
    const [row] = await network.sql.rows<{ due_at: Date }>(
      'select due_at from heartbeat where monitor = $1',
      [id],
    );
    return row!.due_at.getTime();
  }

  async function failureOf({
    monitor,
  }: IncidentResource): Promise<{ class: string; detail: string }> {
    const { data } = await network.api.rounds(monitor);
    const down = data.find(({ verdict }) => verdict === 'down');
    const { results } = await network.api.round(down!.id);
    return results[0]!.result.failure!;
  }

  return { write, ping, dueAt, failureOf };
}
