/** Status pages in a monitors file. */
import { assignOutlet } from '../../../platform/clients/index.ts';
import {
  listSelectors,
  STATUS_PAGE_KIND,
  type FieldError,
  type StatusPage,
} from '@trustmonitor/protocol';
import type { Resource } from '../../../platform/resources/index.ts';
import { lockById } from '../../../platform/store/advisory-locks.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { requirePresentable } from './presentable.ts';
import {
  releaseDomains,
  selectClaimedPages,
  selectPageDomains,
  selectPagesById,
  selectPagesOwned,
  updatePageOwners,
  type OwnedPage,
} from '../tables/status-pages-table.ts';
import { protect, removePage, requireOtherHost, viewOf, writePage } from './write.ts';
import { claimPage, requireOwnPage } from './teams.ts';

export const STATUS_PAGES: Resource<StatusPage, StatusPage, OwnedPage> = {
  kind: STATUS_PAGE_KIND,
  prepare(page) {
    requirePresentable(page);
    return page;
  },
  idOf: ({ id }) => id,
  assign: (tx, item, run) =>
    assignOutlet(
      tx,
      item,
      { key: `status_page/${item.id}`, selectors: listSelectors(STATUS_PAGE_KIND, item) },
      run,
    ),

  select: selectPagesById,
  selectOwned: selectPagesOwned,

  validate({ item, stored }, { box, channels, hostnames }) {
    protect(item, stored && held(stored), box);
    const domain = newDomainOf(item, stored);
    if (domain !== undefined) requireOtherHost(domain, hostnames);
    const mail = item.updates?.channel;
    if (mail === undefined || channels.find(({ id }) => id === mail)?.type === 'email') return;
    const hint = 'Add it under `channels`.';
    throw invalidInput('/updates/channel', `there is no email channel ${mail}`, hint);
  },
  async validateAll(db, { items, ids, pruned }, { reach }) {
    const settled = new Set([...ids, ...pruned]);
    const holders = new Map(
      (await selectPageDomains(db)).flatMap(({ domain, id }) =>
        settled.has(id) ? [] : [[domain, id] as const],
      ),
    );
    return items.flatMap(({ id, domain }, i): FieldError[] => {
      if (domain === undefined) return [];
      const holder = holders.get(domain);
      holders.set(domain, holder ?? id);
      const detail = `${domain} belongs to ${reach.isLimited ? 'another page' : `the page ${holder ?? id}`}. Remove it there first.`;
      return holder === undefined ? [] : [{ pointer: `/${i}/domain`, detail }];
    });
  },

  teams: {
    readClaim: ({ claim }) => claim,
    requireWithin: (db, { item, stored }, reach) =>
      requireOwnPage(db, reach, item, stored?.definition ?? null),
  },

  references: {
    noun: 'status page',
    verb: 'shows',
    selectAll: selectClaimedPages,
    claim: claimPage,
  },

  before: (stored) => viewOf(held(stored)),
  after: ({ item, stored }, { box }) => viewOf(protect(item, stored && held(stored), box)),
  guesses: ({ password }) => (password === undefined ? [] : ['password']),

  async lock(tx, { items, ids, pruned }) {
    const domains = items.flatMap(({ domain }) => domain ?? []).toSorted();
    for (const key of [...[...ids, ...pruned].toSorted(), ...domains]) {
      await lockById(tx, 'statusPage', key);
    }
  },
  async write(tx, changed, { box, reach }, { actor, requireScope }) {
    await releaseDomains(
      tx,
      changed.flatMap(({ item, stored }) =>
        item.domain === stored?.definition.domain ? [] : item.id,
      ),
    );
    for (const { item, stored } of changed) {
      if (newDomainOf(item, stored) !== undefined) requireScope('admin');
      const claim = await claimPage(tx, reach, item);
      await writePage(tx, { written: item, claim }, stored && held(stored), box, actor);
    }
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const stored of pruned) await removePage(tx, held(stored), actor);
  },
  updateOwners: updatePageOwners,
};

const held = ({ definition, passwordDigest }: OwnedPage) => ({ page: definition, passwordDigest });

const newDomainOf = ({ domain }: StatusPage, stored: OwnedPage | null): string | undefined =>
  domain === stored?.definition.domain ? undefined : domain;
