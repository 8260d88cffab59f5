/**
 * Nothing that is done to one client changes a byte that another receives, except a site that is handed to it, from that
 * moment on. The clients share a host, and each has a marker in every text that is written for it.
 */
import { formatTimestamp, type NamedSlaResource, type StatusPage } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { isLongRun } from '../../../../../../test/support/long-run.ts';
import { openDatabase } from '../../../../src/platform/store/database.ts';
import { loadSite, type LoadDeps } from '../../../../src/publishing/status-pages/load.ts';
import { failAt } from '../../../support/fail-at.ts';
import { THREE, testNetwork } from '../../../support/network.ts';
import { visitorOf } from '../../../support/visitor.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

interface Client {
  readonly id: string;
  group: string;
  sites: string[];
  /** Its page and SLA, which are deleted one by one. */
  parts: string[];
}

const ACTIONS = [
  'outage',
  'add a site',
  'delete a site',
  'hand a site on',
  'rename',
  'delete its page or SLA',
  'leave',
  'leave its sites behind',
  'arrive',
] as const;

/** The numbers choose among what exists at that time. */
type Step = readonly [action: (typeof ACTIONS)[number], who: number, other: number];

const pick = <T>(all: readonly T[], n: number): T | undefined => all[n % all.length];
const selectorOf = ({ group }: Client) => ({ groups: [group] });

/** What a status page serves, as of `nowMs`. */
async function readPage(id: string, nowMs: number): Promise<Record<string, string>> {
  const page = await api.get<StatusPage>(`/v1/status-pages/${id}`);
  const deps = {
    database,
    clock: () => nowMs,
    keyRings: { members: [] },
    settings: { publicUrl: api.url },
  };
  const site = await loadSite(page, `${api.url}/status/${id}/`, deps as unknown as LoadDeps);
  const files: Record<string, string> = {};
  for (const [path, render] of site)
    if (/^(index|history|feed|calendar|incidents|badges|api)/.test(path))
      files[path] = String(await render());
  return files;
}

class Agency {
  readonly #name: string;
  readonly #fromMs = Date.now();
  readonly #clients: Client[] = [];
  /** Group names that nobody has any more. */
  readonly #freeNames: string[] = [];
  #count = 0;
  /** Figures are compared up to this time. */
  #horizonMs = 0;
  /** By client and file. */
  #received = new Map<Client, Record<string, string>>();

  constructor(name: string) {
    this.#name = name;
  }

  async open(): Promise<void> {
    for (let i = 0; i < 3; i += 1) await this.#arrive();
    await this.take(['outage', 0, 0]);
  }

  async close(): Promise<void> {
    for (const client of this.#clients.slice()) await this.#leave(client, true);
  }

  #makeId(kind: string): string {
    return `${this.#name}-${kind}${(this.#count += 1)}x`;
  }

  async #addSite(client: Client): Promise<void> {
    const id = this.#makeId('site');
    await network.watch(id, { group: client.group, alerts: [] });
    client.sites.push(id);
  }

  /** Takes the name of one who has left, if it can. */
  async #arrive(): Promise<void> {
    const id = this.#makeId('client');
    const group = this.#freeNames.pop() ?? this.#makeId('group');
    const client = { id, group, sites: [], parts: ['status-pages', 'slas'] };
    const groups = [{ name: 'Sites', select: selectorOf(client) }];
    await write('POST', '/v1/status-pages', {
      id,
      title: id,
      listed: false,
      showBlips: true,
      groups,
    });
    await write('POST', '/v1/slas', { id, name: id, selector: selectorOf(client) });
    await this.#addSite(client);
    await this.#addSite(client);
    this.#clients.push(client);
  }

  async #leave(client: Client, withSites: boolean): Promise<void> {
    for (const part of client.parts.splice(0)) await write('DELETE', `/v1/${part}/${client.id}`);
    if (!withSites) return;
    for (const id of client.sites.splice(0)) await write('DELETE', `/v1/monitors/${id}`);
    this.#clients.splice(this.#clients.indexOf(client), 1);
    this.#freeNames.push(client.group);
  }

  /** The host fails. Every client's outage is explained in its own words, and its sites get maintenance. */
  async #runOutage(): Promise<void> {
    const sites = this.#clients.flatMap((client) => client.sites);
    if (sites.length === 0) return;
    await network.trigger(sites, failAt('192.0.2.7'));
    await until('one incident group', async () => {
      const open =
        'incident in (select id from incident where resolved_at is null and monitor = any($1))';
      return (
        sites.length < 3 ||
        (await sql.count('incident_group_member', open, [sites])) === sites.length
      );
    });
    for (const { id, sites: own } of this.#clients) {
      for (const site of own) {
        const { id: incident } = await api.incidentOf(site, 'open');
        await write('POST', '/v1/status-updates', { incident, text: `Sorry, says ${id}.` });
      }
    }
    await network.fastForward(2_000);
    await network.trigger(sites, 'up');
    for (const client of this.#clients.filter((one) => one.sites.length > 0)) {
      const id = this.#makeId('work');
      const times = {
        from: formatTimestamp(Date.now()),
        until: formatTimestamp(Date.now() + 3_600_000),
      };
      await write('POST', '/v1/maintenance', {
        id,
        selector: selectorOf(client),
        ...times,
        reason: `Disks, says ${client.id}.`,
      });
      await network.fastForward(1_000);
      await write('POST', `/v1/maintenance/${id}/end`);
    }
    await network.fastForward(1_000);
    await network.trigger(sites, 'up');
    this.#horizonMs = Date.now();
    await network.fastForward(4_000);
  }

  /** Returns the clients to whom it is done. Their reports of the time before must stay all the same. */
  async #act([action, who, other]: Step): Promise<readonly Client[]> {
    const client = pick(this.#clients, who);
    if (action === 'arrive' || client === undefined) return this.#arrive().then(() => []);
    const [site, next] = [
      pick(client.sites, other),
      pick(
        this.#clients.filter((one) => one !== client),
        other,
      ),
    ];
    if (action === 'outage') await this.#runOutage();
    else if (action === 'add a site') await this.#addSite(client);
    else if (action === 'leave' || action === 'leave its sites behind')
      await this.#leave(client, action === 'leave');
    else if (action === 'delete its page or SLA') {
      for (const part of client.parts.splice(other % 2, 1))
        await write('DELETE', `/v1/${part}/${client.id}`);
    } else if (site !== undefined && action === 'rename') {
      const group = this.#freeNames.pop() ?? this.#makeId('group');
      await write('POST', '/v1/bulk', {
        action: 'move',
        ids: client.sites,
        group,
        renameGroup: true,
      });
      this.#freeNames.push(client.group);
      client.group = group;
    } else if (site !== undefined && action === 'delete a site') {
      await write('DELETE', `/v1/monitors/${site}`);
      client.sites = client.sites.filter((one) => one !== site);
    } else if (site !== undefined && next !== undefined) {
      await write('POST', '/v1/bulk', { action: 'move', ids: [site], group: next.group });
      client.sites = client.sites.filter((one) => one !== site);
      next.sites.push(site);
      await this.#expectNoPast(next, site);
      return [client, next];
    }
    return action === 'outage' ? this.#clients : [client];
  }

  /** A site that was this client's before has a past here. */
  readonly #owners = new Set<string>();

  async #expectNoPast(client: Client, site: string): Promise<void> {
    if (!client.parts.includes('status-pages') || this.#owners.has(`${client.id} ${site}`)) return;
    const files = await readPage(client.id, this.#horizonMs);
    expect(files[`badges/${site}/uptime.json`], `the badge of ${site}`).not.toContain('%');
    expect(files['feed.atom'], `the feed of ${client.id}`).not.toContain(site);
  }

  async #read(client: Client): Promise<Record<string, string>> {
    const files = client.parts.includes('status-pages')
      ? await readPage(client.id, this.#horizonMs)
      : {};
    if (!client.parts.includes('slas')) return files;
    const period = { from: formatTimestamp(this.#fromMs), to: formatTimestamp(this.#horizonMs) };
    const query = new URLSearchParams({ group: client.group, ...period }).toString();
    const { status, text } = await api.call('GET', `/v1/reports/preview?${query}`);
    const { monitors } = await api.get<NamedSlaResource>(`/v1/slas/${client.id}`);
    const report =
      status === 200 && !text.includes('Nothing was measured')
        ? text.replaceAll(client.group, 'GROUP')
        : 'none';
    return { ...files, report, covered: monitors.join() };
  }

  async take(step: Step): Promise<void> {
    const concerned = await this.#act(step);
    const received = new Map<Client, Record<string, string>>();
    for (const client of this.#clients) {
      for (const site of client.sites) this.#owners.add(`${client.id} ${site}`);
      const [before, files] = [this.#received.get(client), await this.#read(client)];
      received.set(client, files);
      const what = `what ${client.id} gets after "${step[0]}"`;
      const text = Object.values(files).join('\n');
      const speakers = new Set(text.match(/(?<=says )[\w-]+x/g));
      expect(
        [...speakers].filter((id) => id !== client.id),
        what,
      ).toEqual([]);
      const named = new Set(
        text.match(/[\w-]+-site\d+x/g)?.map((id) => id.slice(id.indexOf(this.#name))),
      );
      expect(
        [...named].filter((site) => !this.#owners.has(`${client.id} ${site}`)),
        what,
      ).toEqual([]);
      // A reader that gets nothing would prove nothing.
      if (step[0] === 'outage' && client.sites.length > 0) {
        for (const file of ['feed.atom', 'report'].filter((name) => name in files))
          expect(files[file], `${file} of ${client.id}`).toContain(`says ${client.id}`);
      }
      if (before === undefined || step[0] === 'outage') continue;
      if (!concerned.includes(client)) expect(files, what).toEqual(before);
      else if (files.report !== undefined) expect(files.report, what).toBe(before.report);
    }
    this.#received = received;
  }
}

const step = fc.tuple(fc.constantFrom(...ACTIONS), fc.nat(5), fc.nat(5));

/**
 * A client leaves and its name is used again; a site is handed on before and after; a group with a deleted site is renamed,
 * and a move is undone; sites join the group of a client that has left.
 */
const KNOWN: Step[][] = [
  [
    ['leave', 0, 0],
    ['arrive', 0, 0],
    ['outage', 0, 0],
  ],
  [
    ['hand a site on', 1, 1],
    ['leave its sites behind', 0, 0],
    ['hand a site on', 0, 0],
  ],
  [
    ['delete a site', 0, 0],
    ['rename', 0, 0],
    ['rename', 1, 0],
    ['hand a site on', 0, 0],
    ['hand a site on', 1, 2],
  ],
  [
    ['leave its sites behind', 2, 0],
    ['hand a site on', 0, 1],
    ['add a site', 2, 0],
    ['outage', 0, 0],
  ],
];

test(
  'nothing that is done to one client changes what another receives',
  { timeout: 1_800_000 },
  async () => {
    let run = 0;
    const holds = fc.property(fc.array(step, { minLength: 8, maxLength: 12 }), async (steps) => {
      const agency = new Agency(`run${(run += 1)}`);
      await agency.open();
      for (const one of steps) await agency.take(one);
      await agency.close();
    });
    await fc.assert(holds, {
      examples: KNOWN.map((steps) => [steps]),
      numRuns: KNOWN.length + (isLongRun ? 20 : 2),
      endOnFailure: true,
    });
  },
);
