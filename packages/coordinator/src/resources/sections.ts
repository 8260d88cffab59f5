/** How channels, routing and maintenance windows are read for a plan. */
import {
  completeRouting,
  writtenMaintenance,
  writtenRouting,
  type MaintenanceWindow,
  type PlanInput,
  type ResourceChange,
} from '@trustmonitor/protocol';
import { selectRouting } from '../alerts/alerts-table.ts';
import { sealChannel } from '../alerts/channels/channels.ts';
import { selectWindow, selectWindowsBeside } from '../maintenance/maintenance-table.ts';
import { exists, isPast } from '../maintenance/windows.ts';
import { mayWrite, type Ownership } from '../monitors/ownership.ts';
import type { SecretBox } from '../runtime/secret-box.ts';
import { selectChannel, type StoredChannel } from '../store/channels.ts';
import type { Queryable } from '../store/database.ts';
import { changeOf, type Pair, type Written } from './resource.ts';

export interface Planning extends Ownership {
  readonly body: PlanInput;
  readonly windows: readonly MaintenanceWindow[];
  readonly box: SecretBox;
  readonly nowMs: number;
  /** Whether the caller holds the scope. */
  readonly may: (scope: Section['scope']) => boolean;
}

interface Section {
  readonly kind: string;
  /** Needed for a comparison, which would otherwise confirm guesses of what is stored. */
  readonly scope: 'channels:read' | 'channels:write' | 'maintenance:read';
  readonly pairs: (db: Queryable, plan: Planning) => Promise<Pair[]>;
}

/** An address or a header can hold a credential, and plans end up in the logs of pipelines. */
const mayHoldCredential = (field: string): boolean => /url$|^headers$/i.test(field);

function writtenChannel({ definition, sealedSecrets }: StoredChannel): Written {
  const entries = Object.entries(definition).filter(([field]) => field !== 'id');
  const secret = new Set(Object.keys(sealedSecrets).map((name) => name.split('.')[0]));
  const plain = entries.filter(([field]) => !secret.has(field));
  return {
    fields: Object.fromEntries(plain.filter(([field]) => !mayHoldCredential(field))),
    hidden: {
      ...Object.fromEntries(plain.filter(([field]) => mayHoldCredential(field))),
      ...sealedSecrets,
    },
  };
}

const CHANNELS: Section = {
  kind: 'channel',
  scope: 'channels:write',
  async pairs(db, { body, box }) {
    const pairs: Pair[] = [];
    for (const input of body.channels ?? []) {
      const stored = await selectChannel(db, input.id);
      const after = writtenChannel(sealChannel(input, stored, box));
      pairs.push({ id: input.id, before: stored && writtenChannel(stored), after });
    }
    return pairs;
  },
};

const ROUTING: Section = {
  kind: 'routing',
  scope: 'channels:read',
  async pairs(db, { body }) {
    if (body.routing === undefined) return [];
    const before = { fields: writtenRouting((await selectRouting(db)) ?? {}) };
    const after = { fields: writtenRouting(completeRouting(body.routing)) };
    return [{ id: 'routing', before, after }];
  },
};

function writtenWindow(window: MaintenanceWindow, owner: string | null): Written {
  const { id: _id, ...fields } = writtenMaintenance(window);
  return { fields: { ...fields, owner } };
}

const MAINTENANCE: Section = {
  kind: 'maintenance',
  scope: 'maintenance:read',
  async pairs(db, plan) {
    if (plan.body.maintenance === undefined) return [];
    const pairs: Pair[] = [];
    for (const [i, window] of plan.windows.entries()) {
      const { id } = window;
      const stored = await selectWindow(db, id);
      if (stored === null && isPast(window, plan.nowMs)) continue;
      if (stored !== null && !mayWrite(plan, stored.owner)) {
        throw exists(id, `/maintenance/${i}/id`, stored.owner);
      }
      const before = stored && writtenWindow(stored.definition, stored.owner);
      pairs.push({ id, before, after: writtenWindow(window, plan.owner) });
    }
    const ids = plan.windows.map(({ id }) => id);
    const pruned = plan.prune ? await selectWindowsBeside(db, plan.owner, ids) : [];
    for (const { definition, owner } of pruned) {
      pairs.push({ id: definition.id, before: writtenWindow(definition, owner), after: null });
    }
    return pairs;
  },
};

/** What an apply would change. What the caller may not compare is an `update` without fields. */
export async function planResources(db: Queryable, plan: Planning): Promise<ResourceChange[]> {
  const changes: ResourceChange[] = [];
  for (const { kind, scope, pairs } of [CHANNELS, ROUTING, MAINTENANCE]) {
    for (const pair of await pairs(db, plan)) {
      const isWithheld = !plan.may(scope) && pair.before !== null && pair.after !== null;
      changes.push(
        isWithheld ? { kind, id: pair.id, action: 'update', fields: [] } : changeOf(kind, pair),
      );
    }
  }
  return changes;
}
