/** Plays scripts on a network, all in one gap. */
import { formatTimestamp, type Vote } from '@trustmonitor/protocol';
import type { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import type { TestNetwork } from '../../../coordinator/test/support/network.ts';
import type { StandingAgent } from '../../../coordinator/test/support/standing-agent.ts';
import {
  ACTION_S,
  CLOSING_S,
  END_S,
  GAP_S,
  listFailures,
  RESUME_S,
  type Script,
} from './gap-script.ts';

export const INTERVAL_MS = 10_000;
/** Of each resolution by hand. */
export const REASON = 'It looks fine';
const SETTINGS = {
  interval: '10s',
  timeout: '9s',
  mode: 'rotate',
  confirm: { rounds: 2, after: '3s' },
};
const LEAD_S = 45;
const BATCH_MS = 50_000;
/** The results come after the first live incidents, and after some of their recoveries. */
const DELIVERY_S = GAP_S + 35;

export type Fault = 'stopped' | 'cut-off';

export class Play {
  readonly network: TestNetwork;
  readonly scripts: ReadonlyMap<string, Script>;
  /** By incident: what was downloaded before the results came. */
  readonly earlyEvidence = new Map<string, Uint8Array>();
  /** The real time that the coordinator's start takes. */
  lostMs = 0;
  readonly #agents: readonly StandingAgent[];
  readonly #fault: Fault;
  #startMs = Infinity;
  #isSilent = false;
  #awaitsJob = false;
  /** The real time that it took to edit, pause and resolve. */
  #actingMs = 0;

  constructor(
    network: TestNetwork,
    agents: readonly StandingAgent[],
    fault: Fault,
    scripts: ReadonlyMap<string, Script>,
  ) {
    this.network = network;
    this.scripts = scripts;
    this.#agents = agents;
    this.#fault = fault;
  }

  /** What follows the gap waits for the coordinator's start. */
  at = (seconds: number): number =>
    this.#startMs +
    seconds * 1_000 +
    (seconds > GAP_S ? this.lostMs : 0) +
    (seconds === ACTION_S ? this.#actingMs : 0);

  get period(): string {
    return `from=${formatTimestamp(this.at(-LEAD_S))}&to=${formatTimestamp(this.at(END_S))}`;
  }

  /** Without `isFirstRegion`, as most regions see it. */
  see = (monitor: string, atMs: number, isFirstRegion = false): Vote => {
    const script = this.scripts.get(monitor.replace(/-member$/, ''));
    const fails = ([fromS, toS]: readonly [number, number], i: number): boolean =>
      this.at(fromS) <= atMs &&
      atMs < this.at(toS) &&
      (isFirstRegion || i > 0 || script?.beginsPartly !== true);
    return script !== undefined && listFailures(script).some(fails) ? 'down' : 'up';
  };

  async write(method: string, path: string, body: object): Promise<void> {
    const { status, text } = await this.network.api.call(method, `/v1/${path}`, { body });
    expect(status, text).toBeLessThan(300);
  }

  passUntil = <T>(what: string, look: Parameters<typeof until<T>>[1]): Promise<T> =>
    this.network.fastForwardUntil<T>(what, async () => {
      await Promise.all(this.#agents.map((one) => one.beat()));
      return look();
    });

  async run(): Promise<void> {
    const { sql } = this.network;
    await this.#setUp();
    this.#startMs = Date.now() + LEAD_S * 1_000;
    await this.#reach(0);
    await (this.#fault === 'stopped' ? this.#stop() : this.#cutOff());
    await this.#reach(GAP_S + 12);
    await this.#downloadEarly();
    await this.#reach(CLOSING_S);
    for (const [id, { action }] of this.scripts)
      if (action?.endsWith('-late') === true) await this.#act(id, action.replace('-late', ''));
    await this.#reach(DELIVERY_S);
    for (const agent of this.#agents) await agent.deliver();
    await this.#reach(RESUME_S);
    for (const [id, { resumes }] of this.scripts) if (resumes) await this.#act(id, 'resume');
    // A report ends at least three seconds ago.
    await this.#reach(END_S + 4);
    await this.passUntil('all to be over', async () => {
      const left = await Promise.all([
        sql.count('late_round'),
        sql.count('incident', 'resolved_at is null'),
        sql.count('caught_up', 'not is_announced'),
      ]);
      return left.every((count) => count === 0);
    });
  }

  #reach(seconds: number): Promise<boolean> {
    return this.passUntil(`second ${seconds}`, () => Date.now() >= this.at(seconds));
  }

  async #setUp(): Promise<void> {
    const checked: string[] = [];
    for (const [id, { isComposite, beginsPartly }] of this.scripts) {
      const own = isComposite ? `${id}-member` : id;
      checked.push(own);
      const slo = { target: 99 };
      const partly = beginsPartly && { mode: 'all', partial: 'incident' };
      for (const agent of this.#agents) {
        agent.hand.behave(own, () => {
          if (this.#isSilent) return null;
          if (this.#awaitsJob) this.#repeatDuringStart();
          // As a real one does, it says that it has results before it votes.
          if (agent.spool.length > 0) agent.beat().catch(() => undefined);
          return this.see(own, Date.now(), agent === this.#agents[0]);
        });
      }
      await this.network.api.create(own, { ...SETTINGS, ...partly, name: own, slo });
      if (isComposite)
        await this.write('PUT', `monitors/${id}`, {
          name: id,
          type: 'composite',
          members: [own],
          slo,
        });
      const groups = [{ name: 'All', select: { monitors: [id] } }];
      await this.write('PUT', `status-pages/${id}`, { id, title: id, showBlips: true, groups });
    }
    await this.passUntil('standing jobs', () =>
      this.#agents.every(({ jobs }) =>
        checked.every((id) => jobs.some(({ monitor }) => monitor === id)),
      ),
    );
  }

  /** From the standing jobs that the agents had when the gap began. */
  #repeat(fromMs = this.at(4), toMs = this.at(GAP_S)): void {
    for (const agent of this.#agents) {
      const see = (monitor: string, atMs: number): Vote =>
        this.see(monitor, atMs, agent === this.#agents[0]);
      for (let atMs = fromMs; atMs < toMs; atMs += BATCH_MS)
        agent.repeat({ fromMs: atMs, toMs: Math.min(toMs, atMs + BATCH_MS) }, see);
    }
  }

  /** Real agents check until their first job. A slow start would otherwise leave a hole, which splits an outage. */
  #repeatDuringStart(): void {
    this.#awaitsJob = false;
    this.#repeat(this.at(GAP_S), Date.now() - INTERVAL_MS / 2);
  }

  async #stop(): Promise<void> {
    await this.network.stop();
    await this.network.fastForwardUnstored(this.at(GAP_S) - Date.now());
    this.#repeat();
    this.lostMs = Infinity;
    this.#awaitsJob = true;
    await this.network.start();
    this.lostMs = Date.now() - this.at(GAP_S);
  }

  async #cutOff(): Promise<void> {
    const { network } = this;
    this.#isSilent = true;
    await network.stored();
    this.#repeat();
    await network.fastForwardUntil('the actions', () => Date.now() >= this.at(ACTION_S));
    await Promise.all([...this.scripts].map(([id, { action }]) => this.#act(id, action)));
    this.#actingMs = Date.now() - this.at(ACTION_S);
    await network.fastForwardUntil('the end of the gap', () => Date.now() >= this.at(GAP_S));
    this.#isSilent = false;
  }

  async #act(id: string, action: string | null): Promise<void> {
    const { api } = this.network;
    const same = { ...SETTINGS, name: id, slo: { target: 99 } };
    if (action === 'edit') await api.create(id, { ...same, timeout: '8s' });
    if (action === 'pause') await api.create(id, { ...same, enabled: false });
    if (action === 'resume') await api.create(id, same);
    if (action !== 'resolve') return;
    const [open] = (await api.incidents(id)).data;
    await this.write('POST', `incidents/${open!.id}/resolve`, { reason: REASON });
  }

  async #downloadEarly(): Promise<void> {
    const { api } = this.network;
    for (const id of this.scripts.keys()) {
      for (const incident of (await api.incidents(id)).data) {
        const file = await this.passUntil('evidence', () =>
          api.evidence(incident.id).catch(() => null),
        );
        this.earlyEvidence.set(incident.id, file);
      }
    }
  }
}
