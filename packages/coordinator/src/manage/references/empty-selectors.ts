/** Lists the selectors that have stopped matching. One that has never matched is waiting for its monitors. */
import {
  isEverything,
  isSelected,
  type ConfinedSelector,
  type GapResource,
} from '@trustmonitor/protocol';
import { selectChangeMark } from '../../notifying/coverage/coverage-table.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { maySee, toHolder, type FindReach, type Holder } from './loss.ts';
import { selectPastSelectable, selectReferred } from './references-table.ts';
import { listConfined, readReferrers } from './referrers.ts';

interface Held {
  readonly holder: Holder;
  readonly selector: ConfinedSelector;
}

/** A window ends without an audit entry. */
const VALID_MS = 600_000;

export class EmptySelectors {
  readonly #db: Queryable;
  #last: { readonly mark: string; readonly found: readonly Held[] } | null = null;

  constructor(db: Queryable) {
    this.#db = db;
  }

  async list(findReach: FindReach, nowMs: number): Promise<GapResource[]> {
    const mark = `${await selectChangeMark(this.#db)} ${Math.floor(nowMs / VALID_MS)}`;
    if (this.#last?.mark !== mark) this.#last = { mark, found: await findEmpty(this.#db) };
    const gaps = this.#last.found.filter(({ holder }) => maySee(findReach, holder)).map(show);
    return [...new Map(gaps.map((gap) => [gap.id, gap])).values()];
  }
}

/** A composite without members has a gap of its own. */
async function findEmpty(db: Queryable): Promise<Held[]> {
  const monitors = await selectReferred(db, null);
  const held = [
    ...(await readReferrers(db)).all.flatMap((one) =>
      listConfined(one).map((selector) => ({ holder: toHolder(one), selector })),
    ),
    ...monitors.flatMap(({ id, teams, dependsOn }) => {
      const holder: Holder = {
        noun: 'dependsOn of',
        name: id,
        claim: { teams },
        scope: 'monitors:read',
      };
      return dependsOn.flatMap((selector) =>
        typeof selector === 'string' ? [] : { holder, selector },
      );
    }),
  ].flatMap(({ holder, selector }) => split(selector).map((one) => ({ holder, selector: one })));
  const empty = (
    await mapInSlices(held, (one) =>
      monitors.some((monitor) => isSelected(monitor, one.selector)) ? [] : one,
    )
  ).flat();
  if (empty.length === 0) return [];
  // Revisions do not record a monitor's teams.
  const past = await selectPastSelectable(db);
  const hasMatched = ({ within: _within, ...selector }: ConfinedSelector) =>
    past.some((one) => isSelected(one, selector));
  return (await mapInSlices(empty, (one) => (hasMatched(one.selector) ? one : []))).flat();
}

/** One for each entry of its list, so that an entry that still matches hides no other. */
function split(selector: ConfinedSelector): ConfinedSelector[] {
  if (isEverything(selector)) return [];
  const { monitors, groups } = selector;
  if (monitors !== undefined) return monitors.map((one) => ({ ...selector, monitors: [one] }));
  return groups?.map((one) => ({ ...selector, groups: [one] })) ?? [selector];
}

function show({
  holder: { noun, name },
  selector: { monitors, groups, labels = {} },
}: Held): GapResource {
  const words = [
    ...(monitors ?? []),
    ...(groups ? [`the group ${groups.join(' or ')}`] : []),
    ...Object.entries(labels).map(([label, value]) => `the label ${label}=${value}`),
  ].join(' with ');
  return {
    id: `empty_selector/${noun} ${name}/${words}`,
    kind: 'empty_selector',
    summary: `The ${noun} ${name} selects ${words}, which matches no monitor any more`,
    remedy: 'Change the selector to match the monitors again, or remove it.',
    from: null,
    monitors: [],
    slos: [],
    sources: [],
  };
}
