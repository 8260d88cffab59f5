/** What an agency does to its clients. Every text that is written for a client ends in "says ID". */
import { formatTimestamp } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import * as fc from 'fast-check';
import type { Choice, ClientMedia } from './client-media.ts';
import { failAt } from './fail-at.ts';
import type { TestNetwork } from './network.ts';
import { visitorOf } from './visitor.ts';

export const shapes = fc.record({
  /** Its record is worked out from the selectors, as up to 0.11.0, or written first. */
  record: fc.constantFrom('implied', 'with a group', 'without a group'),
  has: fc.constantFrom('everything', 'only a page'),
  /** A list is picked in the editor, after the page was set up for the group. */
  rows: fc.constantFrom('its group', 'a list'),
  sites: fc.constantFrom('new', 'had no group', 'none'),
});
export type Shape = typeof shapes extends fc.Arbitrary<infer T> ? T : never;

type Part = 'status-pages' | 'slas' | 'channels';

export interface Client {
  /** Also that of its page, its SLA and its channel. */
  readonly id: string;
  readonly shape: Shape;
  /** Also its name. */
  group: string;
  sites: string[];
  /** All that it ever had. A list keeps them, because nobody tidies it. */
  readonly known: Set<string>;
  parts: Part[];
}

const isNamed = ({ shape }: Client): boolean => shape.record === 'without a group';

/** What a page, an SLA or a channel says of its client. */
const owning = ({ id, shape }: Client) => (shape.record === 'implied' ? {} : { client: id });

const describeClient = (client: Client) => ({
  id: client.id,
  name: client.group,
  ...(!isNamed(client) && { selector: { groups: [client.group] } }),
});

/** What makes a monitor the client's. */
const placing = (client: Client) =>
  isNamed(client) ? { client: client.id, group: undefined } : { group: client.group };

const now = () => formatTimestamp(Date.now());

export class AgencyDesk {
  readonly #network: TestNetwork;
  readonly #media: ClientMedia;
  readonly #write: ReturnType<typeof visitorOf>['write'];
  readonly #name: string;
  /** Group names that nobody has any more. */
  readonly #freeNames: string[] = [];
  #count = 0;

  constructor(network: TestNetwork, media: ClientMedia, name: string) {
    this.#network = network;
    this.#media = media;
    this.#write = visitorOf(network).write;
    this.#name = name;
  }

  #makeId(kind: string): string {
    return `${this.#name}-${kind}${(this.#count += 1)}x`;
  }

  /** Takes the name of one who has left, if it can. */
  #takeGroupName(): string {
    return this.#freeNames.pop() ?? this.#makeId('group');
  }

  /** What names the client in the query of a report. */
  subjectOf({ id, group, shape }: Client): Choice {
    return shape.record === 'implied' ? { group } : { client: id };
  }

  async arrive(shape: Shape): Promise<Client> {
    const [id, group] = [this.#makeId('client'), this.#takeGroupName()];
    const parts: Part[] =
      shape.has === 'everything' ? ['status-pages', 'slas', 'channels'] : ['status-pages'];
    const client: Client = { id, shape, group, sites: [], known: new Set(), parts };
    if (shape.record !== 'implied')
      await this.#write('POST', '/v1/clients', describeClient(client));
    if (shape.sites === 'had no group') await this.#addOldSite(client);
    // Whatever a client's page selects, it shows only that client's monitors.
    const selector = shape.record === 'implied' ? { groups: [group] } : {};
    await this.#write('POST', '/v1/status-pages', this.#describePage(client, selector));
    const subscribers = [{ email: `fan@${id}.example` }];
    await this.#write('POST', `/v1/status-pages/${id}/subscribers`, {
      subscribers,
      confirmed: true,
    });
    if (shape.has === 'everything') {
      const url = `${this.#media.hookUrl}/${id}`;
      await this.#write('POST', '/v1/slas', { id, name: id, selector, ...owning(client) });
      await this.#write('POST', '/v1/channels', {
        id,
        type: 'webhook',
        url,
        only: selector,
        ...owning(client),
      });
    }
    while (shape.sites !== 'none' && client.sites.length < 2) await this.addSite(client);
    return client;
  }

  #describePage(client: Client, select: object) {
    return {
      id: client.id,
      ...owning(client),
      title: client.id,
      listed: false,
      showBlips: true,
      evidence: true,
      updates: { channel: this.#media.mailer },
      groups: [{ name: 'Sites', select }],
    };
  }

  async #gain(client: Client, site: string): Promise<void> {
    client.sites.push(site);
    client.known.add(site);
    if (client.shape.rows !== 'a list' || !client.parts.includes('status-pages')) return;
    const page = this.#describePage(client, { monitors: [...client.known] });
    await this.#write('PUT', `/v1/status-pages/${client.id}`, page);
  }

  async addSite(client: Client): Promise<void> {
    const id = this.#makeId('site');
    await this.#network.watch(id, { ...placing(client), alerts: [] });
    await this.#gain(client, id);
  }

  /** It has had an outage before it gets its first group. */
  async #addOldSite(client: Client): Promise<void> {
    const id = this.#makeId('site');
    await this.#network.watch(id, { alerts: [] });
    await this.#network.trigger(id, 'down');
    await this.#explain(id, `Long ago, says ${client.id}.`);
    await this.#network.fastForward(1_000);
    await this.#network.trigger(id, 'up');
    await this.#write('POST', '/v1/bulk', { action: 'move', ids: [id], ...placing(client) });
    client.sites.push(id);
    client.known.add(id);
  }

  async #editSite(id: string, changes: object): Promise<void> {
    const { spec } = await this.#network.api.monitor(id);
    await this.#write('PUT', `/v1/monitors/${id}`, { ...spec, ...changes });
  }

  renameSite(client: Client, site: string): Promise<void> {
    return this.#editSite(site, { name: `${site} says ${client.id}` });
  }

  async deleteSite(client: Client, site: string): Promise<void> {
    await this.#write('DELETE', `/v1/monitors/${site}`);
    client.sites = client.sites.filter((one) => one !== site);
  }

  /** `from` is null for a site that a removed client has left. The same edit gives the site its new name. */
  async handOver(site: string, from: Client | null, to: Client): Promise<void> {
    await this.#editSite(site, { ...placing(to), name: `${site} says ${to.id}` });
    if (from !== null) from.sites = from.sites.filter((one) => one !== site);
    await this.#gain(to, site);
  }

  async rename(client: Client): Promise<void> {
    if (client.sites.length === 0 && !isNamed(client)) return;
    const group = this.#takeGroupName();
    const rename = { action: 'move', ids: client.sites, group, renameGroup: true };
    if (!isNamed(client)) await this.#write('POST', '/v1/bulk', rename);
    if (client.shape.record !== 'implied')
      await this.#write('PUT', `/v1/clients/${client.id}`, describeClient({ ...client, group }));
    this.#freeNames.push(client.group);
    client.group = group;
  }

  async deleteParts(client: Client, parts: readonly Part[]): Promise<void> {
    client.parts = client.parts.filter((part) => !parts.includes(part));
    for (const part of parts) await this.#write('DELETE', `/v1/${part}/${client.id}`);
  }

  /** Deletes one thing after the other, as a script does. */
  async dismantle(client: Client): Promise<void> {
    await this.deleteParts(client, client.parts);
    for (const site of client.sites) await this.deleteSite(client, site);
    if (client.shape.record !== 'implied') await this.#write('DELETE', `/v1/clients/${client.id}`);
    this.#freeNames.push(client.group);
  }

  /** Returns the sites that it leaves. */
  async remove(client: Client, deleteMonitors: boolean): Promise<string[]> {
    const { group, sites } = client;
    await this.#write('POST', '/v1/client-removals', { ...this.subjectOf(client), deleteMonitors });
    Object.assign(client, { sites: [], parts: [] });
    this.#freeNames.push(group);
    return deleteMonitors ? [] : sites;
  }

  async #explain(site: string, text: string): Promise<void> {
    const { id: incident } = await this.#network.api.incidentOf(site, 'open');
    await this.#write('POST', '/v1/status-updates', { incident, text });
  }

  /** The sites fail together, and each client's outage is explained in its own words. */
  async runOutage(sites: readonly string[], clients: readonly Client[]): Promise<void> {
    const network = this.#network;
    await network.trigger(sites, failAt('192.0.2.7'));
    await until('one incident group', async () => {
      const open =
        'incident in (select id from incident where resolved_at is null and monitor = any($1))';
      return (
        sites.length < 3 ||
        (await network.sql.count('incident_group_member', open, [sites])) === sites.length
      );
    });
    for (const client of clients) {
      for (const site of client.sites.filter((one) => sites.includes(one)))
        await this.#explain(site, `Sorry, says ${client.id}.`);
    }
    await network.fastForward(2_000);
    await this.#media.deliver();
    await network.trigger(sites, 'up');
  }

  /** A window for each client in its own words, and one for all, who share a server. */
  async runMaintenance(clients: readonly Client[]): Promise<void> {
    const select = (some: readonly Client[]) =>
      some.some(isNamed)
        ? { monitors: some.flatMap(({ sites }) => sites) }
        : { groups: some.map(({ group }) => group) };
    const windows = [
      ...clients.map((one) => ({ selector: select([one]), reason: `Disks, says ${one.id}.` })),
      { selector: select(clients), reason: 'Reboot' },
    ];
    for (const { selector, reason } of windows) {
      const id = this.#makeId('work');
      const times = { from: now(), until: formatTimestamp(Date.now() + 3_600_000) };
      await this.#write('POST', '/v1/maintenance', { id, selector, ...times, reason });
      await this.#network.fastForward(1_000);
      await this.#write('POST', `/v1/maintenance/${id}/end`);
    }
    await this.#network.fastForward(1_000);
    await this.#network.trigger(
      clients.flatMap(({ sites }) => sites),
      'up',
    );
  }
}
