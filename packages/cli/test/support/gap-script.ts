/** What happens to one monitor around a gap, and the outages that follow from it. Times are seconds from the gap's start. */
import * as fc from 'fast-check';

export const GAP_S = 200;
export const END_S = 290;
/** When somebody edits, pauses or resolves. */
export const ACTION_S = 95;
/** When somebody closes an incident after the gap, just before its results come. */
export const CLOSING_S = GAP_S + 33;
/** When a monitor that was paused then is resumed. */
export const RESUME_S = GAP_S + 45;

/** A target changes only within these, so that each outage and each recovery lasts long enough to be confirmed. */
const SLOTS = [
  [-40, -30],
  [15, 25],
  [55, 65],
  [125, 132],
  [162, 168],
  [GAP_S + 14, GAP_S + 65],
] as const;

export type Action = 'edit' | 'pause' | 'resolve' | 'pause-late' | 'resolve-late';
export type Outage = readonly [fromS: number, toS: number];

export interface Script {
  /** When it goes down, up, down and so on. */
  readonly changes: readonly number[];
  readonly action: Action | null;
  /** After `pause-late`. */
  readonly resumes?: true;
  /** The changes are those of a member. */
  readonly isComposite: boolean;
  /** Its first outage is that of one region. */
  readonly beginsPartly?: true;
  /** Its first outage is marked as a false alarm afterwards. */
  readonly isMarked: boolean;
}

const changes = fc
  .tuple(...SLOTS.map(([min, max]) => fc.option(fc.integer({ min, max }), { freq: 2 })))
  .map((all) => all.filter((one) => one !== null))
  .filter(({ length }) => length % 2 === 0);

/** Nobody can act on a server that is stopped. */
export const drawScript = (hasApi: boolean): fc.Arbitrary<Script> =>
  fc
    .record({
      changes,
      action: fc.constantFrom<Action | null>(null, 'edit', 'pause', 'resolve'),
      isComposite: fc.boolean(),
      isMarked: fc.boolean(),
    })
    .map((one) => ({
      ...one,
      action: hasApi && !one.isComposite && isApplicable(one) ? one.action : null,
    }));

function isApplicable({ action, changes: all }: Script): boolean {
  if (action === 'resolve') return (all[0] ?? 0) < 0;
  // Nothing is known of an edited check until the gap ends.
  return action !== 'edit' || all.every((atS) => atS > 0 && atS < GAP_S);
}

export const listFailures = ({ changes: all }: Script): Outage[] =>
  all.flatMap((fromS, i): Outage[] => (i % 2 === 0 ? [[fromS, all[i + 1]!]] : []));

/** One for each incident that there must be. */
export function listOutages(script: Script): Outage[] {
  return listFailures(script).flatMap(([fromS, toS], i): Outage[] => {
    const atS = script.action?.endsWith('-late') === true ? CLOSING_S : ACTION_S;
    if (script.action === null || toS < atS) return [[fromS, toS]];
    if (script.resumes === true || script.action === 'resolve-late')
      return [
        [fromS, atS],
        [script.resumes === true ? RESUME_S : atS, toS],
      ];
    if (script.action !== 'resolve') return fromS < atS ? [[fromS, atS]] : [];
    // Only the incident from before the gap is there to be resolved.
    return i > 0
      ? [[fromS, toS]]
      : [
          [fromS, atS],
          [atS, toS],
        ];
  });
}
