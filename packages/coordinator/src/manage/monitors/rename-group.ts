/** Renames a group: its monitors move, and everything that selects the group follows. */
import { selectClients } from '../../platform/store/clients-table.ts';
import { writeClient } from '../../platform/clients/index.ts';
import {
  CLIENT_KIND,
  MONITOR_KIND,
  NAMED_SLA_KIND,
  STATUS_PAGE_KIND,
  TrustMonitorError,
  isSelected,
  type BulkInput,
  type BulkResult,
  type Monitor,
  type NamedSla,
  type Scope,
  type Selector,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { SignedChange } from '../../alerting/incidents/signed-change.ts';
import { ROUTING } from '../../notifying/routing/routing.ts';
import { selectOpenSilences, updateSilenceMatch } from '../../notifying/routing/silences-table.ts';
import { writeSource } from '../../alerting/sources/change.ts';
import { selectSources } from '../../alerting/sources/sources-table.ts';
import { runningWindows } from '../../history/maintenance/running.ts';
import {
  selectOne,
  type AnyResource,
  type Applying,
  type Run,
} from '../../platform/resources/index.ts';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import { insertAudit } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { lockMonitors, selectMonitors } from '../../platform/store/monitors.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { renameGroup } from '../../platform/store/tenures/index.ts';
import { selectTeams, updateClaim } from '../../platform/teams/index.ts';
import { settleTeams, upsertTeam } from '../../platform/teams/teams-table.ts';
import { selectReferring } from '../references/references-table.ts';
import { readReferrers } from '../references/referrers.ts';
import { writeLocked } from './monitors.ts';

type By = Applying & SignedChange;
type Carried = NonNullable<BulkResult['carried']>[number];

interface Step extends Carried {
  readonly scope: Scope;
  readonly write: (by: By) => Promise<unknown>;
}

const refuse = (detail: string, hint: string) => invalidInput('/renameGroup', detail, hint);
const OR_MOVE = 'Choose another name, or move the monitors without renaming the group.';

const hasGroup = (groups: string[], group: string): boolean =>
  isSelected({ id: '', group, labels: {} }, { groups });

export class GroupRename {
  readonly #db: Queryable;
  readonly #run: Run;
  readonly #from: string;
  readonly #to: string;
  /** Written before the monitors move, which would otherwise leave their teams and clients. */
  #first: Step[] = [];
  #last: Step[] = [];

  private constructor(db: Queryable, run: Run, from: string, to: string) {
    this.#db = db;
    this.#run = run;
    this.#from = from;
    this.#to = to;
  }

  /** `ids` must be a whole group, and the name unused. To apply it, call `lockClaims` first. */
  static async prepare(
    db: Queryable,
    ids: readonly string[],
    { group: to = null, includeOwned }: BulkInput,
    run: Run,
  ): Promise<GroupRename> {
    if (run.reach.isLimited)
      throw refuse(
        'renaming a group needs a role for all teams',
        'Move the monitors without renaming the group.',
      );
    const [all, moved] = [await selectSelectable(db), new Set(ids)];
    const from = all.find(({ id }) => moved.has(id))?.group ?? null;
    if (from === null || all.some(({ id, group }) => moved.has(id) !== (group === from))) {
      throw refuse(
        'the monitors are not one whole group',
        'Select all monitors of the group, and no others.',
      );
    }
    if (to === null || to.includes('*')) throw refuse('the group needs a name without *', OR_MOVE);
    if (all.some(({ group }) => group === to))
      throw refuse(`there is a group ${to} already`, OR_MOVE);
    const rename = new GroupRename(db, run, from, to);
    await rename.#requireNoMaintenance();
    rename.#first = [
      ...(await rename.#planClients()),
      ...(await rename.#planTeams()),
      ...(await rename.#planSources()),
      ...(await rename.#planSilences()),
    ];
    rename.#last = [...(await rename.#planMonitors()), ...(await rename.#planResources())];
    const held = rename.carried.find(({ owner }) => owner !== null);
    if (held === undefined || includeOwned === true) return rename;
    throw new TrustMonitorError(
      'monitor.owned',
      `the ${held.kind.replace('_', ' ')} ${held.id} selects ${from}, and belongs to the owner "${held.owner}"`,
      {
        hint: 'Nothing was changed. Rename the group in its file, or set includeOwned to change it until the next apply.',
      },
    );
  }

  get carried(): Carried[] {
    return [...this.#first, ...this.#last].map(({ kind, id, owner }) => ({ kind, id, owner }));
  }

  async apply<T>(by: By, moveMonitors: () => Promise<T>): Promise<T> {
    for (const { scope } of [...this.#first, ...this.#last]) by.requireScope(scope);
    for (const { write } of this.#first) await write(by);
    await renameGroup(this.#db, this.#from, this.#to);
    const moved = await moveMonitors();
    for (const { write } of this.#last) await write(by);
    return moved;
  }

  /** A pattern stays for the other groups that it matches. Only a page may gain monitors, which a preview says. */
  #carry(selector: Selector, holder: string, mayGain = false): Selector {
    const { groups = [] } = selector;
    if (!hasGroup(groups, this.#from)) {
      if (mayGain || !hasGroup(groups, this.#to)) return selector;
      throw refuse(`${holder} selects the group ${this.#to} already`, OR_MOVE);
    }
    const renamed = [...new Set(groups.map((one) => (one === this.#from ? this.#to : one)))];
    return { ...selector, groups: hasGroup(renamed, this.#to) ? renamed : [...renamed, this.#to] };
  }

  /** The name of an SLA or a client is the title of its report. */
  #retitle<T extends { readonly name: string }>(named: T): T {
    return named.name === this.#from ? { ...named, name: this.#to } : named;
  }

  /** The selector of a running occurrence is signed. */
  async #requireNoMaintenance(): Promise<void> {
    for (const { id, selector } of await runningWindows(this.#db, this.#run.nowMs)) {
      if (isDeepStrictEqual(selector, this.#carry(selector, 'running maintenance'))) continue;
      throw refuse(
        `the maintenance ${id} is running for ${this.#from}`,
        'Rename the group when it has ended.',
      );
    }
  }

  async #planClients(): Promise<Step[]> {
    return (await selectClients(this.#db)).flatMap((stored): Step[] => {
      const { definition: before, owner } = stored;
      const carried = CLIENT_KIND.mapSelectors?.(before, (one) =>
        this.#carry(one, `the client ${before.id}`),
      );
      if (carried === undefined || isDeepStrictEqual(before, carried)) return [];
      const after = this.#retitle(carried);
      const write = ({ actor }: By) =>
        writeClient(this.#db, { before, after }, { actor, isDeclared: false });
      return [
        { kind: CLIENT_KIND.name, id: after.id, owner, scope: CLIENT_KIND.scopes.write, write },
      ];
    });
  }

  async #planTeams(): Promise<Step[]> {
    return (await selectTeams(this.#db)).flatMap((before): Step[] => {
      const after = { ...before, selector: this.#carry(before.selector, 'a team') };
      const write = async ({ actor }: By): Promise<void> => {
        await upsertTeam(this.#db, after);
        await settleTeams(this.#db);
        await insertAudit(this.#db, {
          actor,
          action: 'team.written',
          subject: after.id,
          detail: { before, after },
        });
      };
      return isDeepStrictEqual(before, after)
        ? []
        : [{ kind: 'team', id: after.id, owner: null, scope: 'admin', write }];
    });
  }

  /** Their alerts are routed by the same selectors. */
  async #planSources(): Promise<Step[]> {
    return (await selectSources(this.#db))
      .filter(({ definition }) => definition.group === this.#from)
      .map((stored) => ({
        kind: 'source',
        id: stored.definition.id,
        owner: stored.owner,
        scope: 'channels:write',
        write: ({ actor }) =>
          writeSource(
            this.#db,
            { ...stored.definition, group: this.#to },
            stored,
            stored.owner,
            actor,
          ),
      }));
  }

  async #planSilences(): Promise<Step[]> {
    return (await selectOpenSilences(this.#db, new Date(this.#run.nowMs))).flatMap(
      ({ id, match: before, claim }): Step[] => {
        const after = this.#carry(before, 'a silence');
        const write = async ({ actor }: By): Promise<void> => {
          await updateSilenceMatch(this.#db, id, after);
          await updateClaim(this.#db, 'silence', id, claim);
          await insertAudit(this.#db, {
            actor,
            action: 'silence.changed',
            subject: id,
            detail: { before, after },
          });
        };
        return isDeepStrictEqual(before, after)
          ? []
          : [{ kind: 'silence', id, owner: null, scope: 'incidents:write', write }];
      },
    );
  }

  async #planMonitors(): Promise<Step[]> {
    const [db, { box, reach }] = [this.#db, this.#run];
    const carry = (monitor: Monitor): Monitor =>
      MONITOR_KIND.mapSelectors?.(monitor, (one) =>
        this.#carry(one, `the monitor ${monitor.id}`),
      ) ?? monitor;
    const referring = await selectMonitors(
      db,
      (await selectReferring(db)).map(({ id }) => id),
    );
    return referring
      .filter(({ definition }) => !isDeepStrictEqual(definition, carry(definition)))
      .map(({ definition: { id }, owner }) => ({
        kind: MONITOR_KIND.name,
        id,
        owner,
        scope: MONITOR_KIND.scopes.write,
        // It is read again, because it may have moved with the group.
        async write(by) {
          const locked = await lockMonitors(db, [id]);
          const items = (await selectMonitors(db, [id])).map(({ definition }) => ({
            definition: carry(definition),
            secrets: {},
          }));
          await writeLocked(db, items, { ...by, locked, box, reach });
        },
      }));
  }

  async #planResources(): Promise<Step[]> {
    const [db, run] = [this.#db, this.#run];
    const all: { resource: AnyResource<By>; id: string }[] = [
      { resource: ROUTING, id: ROUTING.kind.name },
      ...(await readReferrers(db)).all,
    ];
    const [locks, steps]: [Step['write'][], Step[]] = [[], []];
    for (const { resource, id } of all) {
      const { kind, references } = resource;
      const stored = await selectOne(db, resource, id);
      if (stored === null) continue;
      const holder = references ? `the ${references.noun} ${id}` : 'a routing rule';
      const definition = kind.mapSelectors?.(stored.definition, (one) =>
        this.#carry(one, holder, kind === STATUS_PAGE_KIND),
      );
      if (isDeepStrictEqual(definition, stored.definition)) continue;
      const titled = kind === NAMED_SLA_KIND ? this.#retitle(definition as NamedSla) : definition;
      const item = resource.prepare(kind.written(titled), run);
      locks.push((by) =>
        resource.lock(db, { items: [item], ids: [id], pruned: [] }, by, run.reach),
      );
      const write = async (by: By): Promise<void> => {
        // All before the first write, so that the holder of the log's lock never waits for a window.
        for (const lock of locks.splice(0)) await lock(by);
        await resource.write(db, [{ item, stored }], run, by);
      };
      steps.push({ kind: kind.name, id, owner: stored.owner, scope: kind.scopes.write, write });
    }
    return steps;
  }
}
