/** SLAs with a selector, through the API or in a monitors file. */
import { assignOutlet } from '../../platform/clients/index.ts';
import {
  NAMED_SLA_KIND,
  newIdOf,
  requireTimezone,
  type NamedSla,
  type NamedSlaInput,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { auditedFields, ownerAfter, type Resource } from '../../platform/resources/index.ts';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { lockById } from '../../platform/store/advisory-locks.ts';
import { insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { decideClaim, selectClaimed, type Reach } from '../../platform/teams/index.ts';
import { startOfMonthIn } from '../reports/period.ts';
import {
  deleteNamedSla,
  selectNamedSlas,
  updateSlaOwners,
  upsertNamedSla,
  type StoredNamedSla,
} from '../reports/sla-table.ts';
import { requireRights } from './change-sla.ts';

const claimSla = (db: Queryable, reach: Reach, { id, selector }: NamedSla) =>
  decideClaim(db, reach, { kind: 'sla', id, selectors: [selector], where: '/selector' });

export const NAMED_SLAS: Resource<NamedSlaInput, NamedSla, StoredNamedSla> = {
  kind: NAMED_SLA_KIND,
  prepare({ id, ...sla }) {
    requireTimezone(sla.timezone, '/timezone');
    return { id: id ?? newIdOf(sla.name), ...sla };
  },
  idOf: ({ id }) => id,
  assign: (tx, item, run) =>
    assignOutlet(tx, item, { key: `sla/${item.id}`, selectors: [item.selector] }, run),

  select: async (db) => new Map((await selectNamedSlas(db)).map((sla) => [sla.definition.id, sla])),
  selectOwned: async (db, owner, beside) =>
    (await selectNamedSlas(db))
      .filter((sla) => sla.owner === owner && !beside.includes(sla.definition.id))
      .map(({ definition }) => definition.id),

  validate({ item: { email } }, { channels }) {
    if (email === undefined) return;
    if (channels.some(({ id, type }) => id === email.channel && type === 'email')) return;
    const hint = 'Add it first. `trustmonitor channels` lists existing ones.';
    throw invalidInput('/email/channel', `there is no email channel ${email.channel}`, hint);
  },
  // Another team's page is answered like a missing one. A page that was deleted later gives way to the default.
  async validateAll(db, { items }, { body, reach }) {
    const stored = (await selectClaimed(db, 'status_page')).filter(({ claim }) => reach.has(claim));
    const pages = new Set([...stored, ...(body.statusPages ?? [])].map(({ id }) => id));
    const before = await NAMED_SLAS.select(db, []);
    return items.flatMap(({ id, statusPage }, i) =>
      statusPage === undefined ||
      pages.has(statusPage) ||
      statusPage === before.get(id)?.definition.statusPage
        ? []
        : { pointer: `/${i}/statusPage`, detail: `there is no status page ${statusPage}` },
    );
  },
  teams: {
    readClaim: ({ claim }) => claim,
    requireWithin: (db, { item }, reach) => claimSla(db, reach, item),
  },
  references: { noun: 'SLA', verb: 'covers', selectAll: selectNamedSlas, claim: claimSla },
  before: ({ definition }) => ({ definition }),
  after: ({ item }) => ({ definition: item }),

  async lock(tx, { ids, pruned }) {
    for (const id of [...ids, ...pruned].toSorted()) await lockById(tx, 'sla', id);
  },
  async write(tx, changed, run, by) {
    for (const { item: definition, stored } of changed) {
      const [before, after] = [
        stored && digestOfState(stored.definition),
        digestOfState(definition),
      ];
      if (before === after) continue;
      requireRights(stored?.definition, definition, run, by);
      // Another selector or client mails the reports of other monitors.
      const isAlike = (['selector', 'client'] as const).every((field) =>
        isDeepStrictEqual(stored?.definition[field], definition[field]),
      );
      if (definition.email && !isAlike) by.requireScope('channels:write');
      const owner = ownerAfter(run, NAMED_SLA_KIND, stored?.owner ?? null);
      const claim = await claimSla(tx, run.reach, definition);
      const fromMs = startOfMonthIn(run.nowMs, definition.timezone);
      await upsertNamedSla(tx, { definition, owner, claim }, fromMs);
      const detail = auditedFields(NAMED_SLA_KIND, stored && { definition: stored.definition }, {
        definition,
      });
      const entry = { actor: by.actor, action: 'sla.written', subject: definition.id };
      await insertAudit(tx, { ...entry, detail, before, after });
    }
  },
  async remove(tx, pruned, run, by) {
    for (const sla of pruned) {
      const { definition } = sla;
      requireRights(definition, undefined, run, by);
      await deleteNamedSla(tx, sla);
      const detail = auditedFields(NAMED_SLA_KIND, { definition }, null);
      const entry = { actor: by.actor, action: 'sla.deleted', subject: definition.id };
      await insertAudit(tx, { ...entry, detail, before: digestOfState(definition) });
    }
  },
  updateOwners: updateSlaOwners,
};
