/**
 * An hour of virtual time in which monitors fail, recover, are paused, edited, silenced, maintained and
 * deleted at random, on a real database: each receiver's inbox is what a plain model of the table in
 * `docs/reference/routing.md` predicts. The model shares no code with the router.
 */
import type { Monitor, Uuid7 } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { insertAlertEvents } from '../../../src/messages/alerts-table.ts';
import { incidentFacts } from '../../../src/messages/facts.ts';
import { routerOver, STORES, type StoreName, type TestRouter } from '../../support/routers.ts';
import { insertSilence } from '../../../src/notifying/routing/silences-table.ts';
import { Closings } from '../../../src/alerting/incidents/close-incidents.ts';
import { removeMonitors, writeMonitor } from '../../../src/manage/monitors/monitors.ts';
import { SecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { insertIncidents, resolveIncidents } from '../../../src/platform/store/incidents.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { incidentRow, insertMaintenance, newId } from '../../support/rows.ts';
import { Sql, testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import {
  MINUTE,
  MONITORS,
  Modelled,
  RECEIVERS,
  ROUTE_REMINDS_MINUTES,
  TEAMS,
  hour,
  type Deed,
  type Step,
  type Team,
} from '../../support/soak-model.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { Reach } from '../../../src/platform/teams/index.ts';

const HOURS = isLongRun ? 50 : 2;

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());
const box = new SecretBox(Buffer.alloc(32, 1));

/** Applies each action to both the model and the system. */
class World {
  atMs: number;
  readonly #prefix: string;
  readonly #model = Array.from({ length: MONITORS }, () => new Modelled());
  readonly #teams = Array.from({ length: TEAMS }, (): Team => ({ receiver: 1, silentUntilMs: 0 }));
  readonly #incidents = new Map<number, Uuid7>();
  /** Each receiver's current channel id. */
  readonly #names = [...RECEIVERS];
  readonly #router: TestRouter;
  readonly got: string[] = [];
  readonly expected: string[] = [];

  constructor(store: StoreName, prefix: string, atMs: number) {
    this.#prefix = prefix;
    this.atMs = atMs;
    this.#router = routerOver(store, {
      database,
      clock: () => this.atMs,
      apiUrl: 'https://tm.example',
      onQueued: () => undefined,
      log: pino({ level: 'silent' }),
    });
  }

  async begin(): Promise<void> {
    await sql.rows(
      'truncate outbox, outbox_turn, event, alert_event, alert, alert_group, alert_monitor, routing, silence cascade',
    );
    await sql.rows('delete from channel');
    await sql.rows(`insert into routing (definition) values ('{}')`);
    await this.#route();
    for (const i of RECEIVERS.keys()) await this.#name(i);
    for (const i of this.#model.keys()) await this.#write(i);
  }

  async minute(steps: readonly Step[]): Promise<void> {
    this.atMs += MINUTE;
    for (const [i, one] of steps) await this.#do(i, one);
    while (await this.#router.look()) continue;
    this.got.push(...(await this.#delivered()));
    for (const [i, model] of this.#model.entries()) {
      const notified = model.notify(this.atMs, this.#teams);
      this.expected.push(
        ...notified.map(([receiver, type]) => this.#line(RECEIVERS[receiver], type, this.#id(i))),
      );
    }
  }

  /** What was written to each receiver's channel, under whichever name. */
  async #delivered(): Promise<string[]> {
    const rows = await sql.rows<{ channel: string; type: string; monitor: string }>(
      `with gone as (delete from outbox returning channel, payload)
       select channel, one ->> 'type' as type, one -> 'monitor' ->> 'id' as monitor
         from gone, jsonb_array_elements(
           coalesce(payload -> 'alerts', jsonb_build_array(payload))) as one`,
    );
    return rows.map(({ channel, type, monitor }) =>
      this.#line(channel.split('-')[0], type, monitor),
    );
  }

  #id = (i: number): string => `${this.#prefix}-${i}`;

  #line = (receiver: string | undefined, type: string, monitor: string): string =>
    `${new Date(this.atMs).toISOString().slice(11, 16)} ${receiver} ${type} ${monitor}`;

  async #do(i: number, one: Deed): Promise<void> {
    const model = this.#model[i]!;
    if (model.isDeleted) return;
    const endMs = 'minutes' in one ? this.atMs + one.minutes * MINUTE : 0;
    const about = { monitors: [this.#id(i)] };
    switch (one.do) {
      case 'fail':
        return this.#fail(i);
      case 'recover':
        return this.#recover(i);
      case 'pause':
      case 'resume':
        model.isPaused = one.do === 'pause';
        if (model.isPaused) model.turns = 0;
        return this.#write(i);
      case 'delete':
        // A dependency cannot be deleted.
        if (this.#model.some(({ dependency }) => dependency === model)) return;
        model.dependency = null;
        model.isDeleted = true;
        return this.#change(i, null);
      case 'edit':
        model.alerts = one.alerts;
        return this.#write(i);
      case 'move':
        model.team = one.team;
        return this.#write(i);
      case 'depend': {
        const other = this.#model[one.on]!;
        model.dependency = one.on < i && !other.isDeleted ? other : null;
        return this.#write(i);
      }
      case 'route':
        this.#teams[one.team]!.receiver = one.receiver;
        return this.#route();
      case 'silence':
        return this.#silence(i, one.by, endMs);
      case 'maintain':
        model.maintainedUntilMs = Math.max(model.maintainedUntilMs, endMs);
        return insertMaintenance(database, { ...about, fromMs: this.atMs, toMs: endMs });
      case 'rename':
        return this.#rename(one.receiver);
    }
  }

  async #silence(i: number, by: 'id' | 'name' | 'group' | 'label', endMs: number): Promise<void> {
    const model = this.#model[i]!;
    const match = {
      id: { monitors: [this.#id(i)] },
      name: { monitors: [`The ${this.#id(i)}`] },
      group: { groups: [`T* ${model.team}`] },
      label: { labels: { team: `t${model.team}` } },
    }[by];
    const silenced = 'monitors' in match ? model : this.#teams[model.team]!;
    silenced.silentUntilMs = Math.max(silenced.silentUntilMs, endMs);
    const times = { startsAt: new Date(this.atMs), endsAt: new Date(endMs) };
    await insertSilence(database, {
      match,
      claim: null,
      ...times,
      reason: 'a test',
      createdBy: 'a test',
    });
  }

  async #route(): Promise<void> {
    const routes = this.#teams.map(({ receiver }, team) => ({
      match: { labels: { team: `t${team}` } },
      notify: [this.#names[receiver]],
    }));
    const tree = { groupIntervalMs: 0, remindEveryMs: ROUTE_REMINDS_MINUTES * MINUTE, routes };
    await sql.rows('update routing set definition = $1', [tree]);
  }

  async #fail(i: number): Promise<void> {
    const model = this.#model[i]!;
    if (model.isDown || model.isPaused || model.turns > 0) return;
    model.isDown = true;
    model.failedAtMs = this.atMs;
    model.turns += 1;
    const row = incidentRow({ id: newId(this.atMs), monitor: this.#id(i), openedAtMs: this.atMs });
    this.#incidents.set(i, row.id);
    await insertIncidents(database, [row]);
    await this.#emit(i, row.id, 'opened');
  }

  async #recover(i: number): Promise<void> {
    const model = this.#model[i]!;
    const incident = this.#incidents.get(i);
    if (!model.isDown || incident === undefined) return;
    model.isDown = false;
    model.recoveredAtMs = this.atMs;
    model.turns += 1;
    await resolveIncidents(database, [{ id: incident, verdict: 'up', atMs: this.atMs }]);
    await this.#emit(i, incident, 'resolved');
  }

  async #emit(i: number, id: Uuid7, step: 'opened' | 'resolved'): Promise<void> {
    const verdict = step === 'opened' ? 'down' : 'up';
    const facts = incidentFacts(this.#definition(i), { id, verdict, regionsDown: ['eu'] });
    const monitor = { id: this.#id(i), name: this.#id(i), target: 'https://shop.example/' };
    const message = incidentMessage({ type: `incident.${step}`, incident: id, verdict, monitor });
    await insertAlertEvents(database, [{ step, facts, message }]);
  }

  #definition(i: number): Monitor {
    const { alerts: own, isPaused, team, dependency } = this.#model[i]!;
    return monitorOf(this.#id(i), {
      enabled: !isPaused,
      name: `The ${this.#id(i)}`,
      group: `Team ${team}`,
      labels: { team: `t${team}` },
      interval: '30s',
      recover: { rounds: 2 },
      ...(dependency && { dependsOn: [this.#id(this.#model.indexOf(dependency))] }),
      ...(own && {
        alerts: own.map(([receiver, every]) => {
          return { notify: this.#names[receiver], remindEvery: `${every}m` };
        }),
      }),
    });
  }

  #write = (i: number): Promise<void> => this.#change(i, this.#definition(i));

  /** Like the API, closes the incident of a paused or deleted monitor. */
  #change(i: number, definition: Monitor | null): Promise<void> {
    return database.transaction(async (tx) => {
      const closings = new Closings(tx, SYSTEM, {
        ring: { version: 1, digest: '00'.repeat(32) },
        signer: null,
        isLogged: false,
        clock: () => this.atMs,
        apiUrl: 'https://tm.example',
      });
      const writer = { actor: SYSTEM, closings };
      if (definition !== null) {
        const prepared = { definition, secrets: {} };
        await writeMonitor(tx, prepared, box, { ...writer, reach: Reach.ALL });
      } else {
        await removeMonitors(tx, [(await selectMonitor(tx, this.#id(i)))!], writer);
      }
      await closings.write();
    });
  }

  async #rename(receiver: number): Promise<void> {
    const before = this.#names[receiver];
    this.#names[receiver] = `${RECEIVERS[receiver]}-${newId(this.atMs)}`;
    await this.#name(receiver);
    await this.#route();
    for (const [i, { isDeleted }] of this.#model.entries()) if (!isDeleted) await this.#write(i);
    await sql.rows('delete from channel where id = $1', [before]);
  }

  async #name(receiver: number): Promise<void> {
    const id = this.#names[receiver];
    await sql.rows('insert into channel (id, definition, receiver) values ($1, $2, $3)', [
      id,
      JSON.stringify({ id, type: 'webhook' }),
      RECEIVERS[receiver],
    ]);
  }
}

let begun = 0;
test.each(STORES)(
  'over %s, each inbox is what the table predicts',
  async (store) => {
    await fc.assert(
      fc.property(hour, async (all) => {
        begun += 1;
        const world = new World(store, `soak${begun}`, Date.UTC(2026, 0, 10, 12));
        await world.begin();
        for (const steps of all) await world.minute(steps);
        expect(world.got.toSorted()).toEqual(world.expected.toSorted());
        expect(world.got.length).toBeGreaterThan(0);
      }),
      { numRuns: HOURS, endOnFailure: true },
    );
  },
  600_000,
);
