/** Describes the changes of a plan. */
import {
  RESOURCE_KINDS,
  type PlanInput,
  type PlanResult,
  type Published,
  type SloChange as Change,
} from '@trustmonitor/protocol';

/** With `keepOwners`, what another owner has stays theirs, and must not be shown as taken over. */
export function withMovedOwners(
  result: PlanResult,
  { keepOwners, takeOver }: PlanInput,
): PlanResult {
  if (keepOwners !== true || takeOver === true) return result;
  const unmoved = <T extends { previousOwner?: string | null }>(change: T): T =>
    typeof change.previousOwner === 'string' ? { ...change, previousOwner: result.owner } : change;
  const { changes, slos = [], resources = [] } = result;
  return {
    ...result,
    changes: changes.map(unmoved),
    slos: slos.map(unmoved),
    resources: resources.map(unmoved),
  };
}

export const nameMonitors = ({ count, monitors }: Pick<Published, 'count' | 'monitors'>): string =>
  monitors.join(', ') + (count > monitors.length ? ` and ${count - monitors.length} more` : '');

const AUDIENCES: Readonly<Record<Published['access'], string>> = {
  public: 'Goes public',
  password: 'Shown to those with the password',
  'sign-in': 'Shown to those who sign in',
};

export function describePublished({
  page,
  access,
  evidence,
  notifies,
  count,
  monitors,
}: Published): string {
  return [
    `${AUDIENCES[access]} on the status page ${page}: ${nameMonitors({ count, monitors })}.`,
    ...(notifies ? ['Its subscribers are notified of outages.'] : []),
    ...(evidence ? ['Its evidence shows the addresses that are checked.'] : []),
  ].join(' ');
}

/** The resources that change or get another owner, named with their kind: `channel ops`. */
export function listOtherChanges({ resources = [], owner }: PlanResult): Change[] {
  return resources
    .map(({ kind, id, previousOwner, ...change }): Change => {
      const { ownership } = RESOURCE_KINDS.find(({ name }) => name === kind) ?? {};
      const name = kind === id ? id : `${kind.replaceAll('_', ' ')} ${id}`;
      return { ...change, id: name, ...(ownership === 'exclusive' ? { previousOwner } : {}) };
    })
    .filter((change) => change.action !== 'unchanged' || takenFrom(change, owner) !== '');
}

/** Whether it is an update only because something could not be compared. */
export const isUncertain = ({ notCompared, fields = [] }: Change): boolean =>
  notCompared !== undefined && fields.length === 0;

/** Whether an apply is known to change it, or its owner. */
export const isChanged = (change: Change, owner: string): boolean =>
  (change.action !== 'unchanged' && !isUncertain(change)) || takenFrom(change, owner) !== '';

/** Empty if the owner does not change. */
export function takenFrom({ action, previousOwner }: Change, owner: string): string {
  if (action === 'create' || previousOwner === undefined || previousOwner === owner) return '';
  return previousOwner === null
    ? `${owner}, previously unowned`
    : `${owner}, previously ${previousOwner}`;
}

/** `2 to create, 1 unchanged`, or `2 created, 1 unchanged` once it is done. */
export function summarise(result: PlanResult, isDone: boolean): string {
  const { changes, slos = [], resources = [] } = result;
  const all = [...changes, ...slos, ...resources];
  const count = (action: Change['action']) =>
    all.filter((one) => one.action === action && !isUncertain(one)).length;
  const parts = [
    [count('create'), isDone ? 'created' : 'to create'],
    [count('update'), isDone ? 'updated' : 'to update'],
    [count('delete'), isDone ? 'deleted' : 'to delete'],
    [count('unchanged'), 'unchanged'],
    [all.filter(isUncertain).length, 'not compared'],
  ] as const;
  const summaries = parts
    .filter(([number]) => number > 0)
    .map(([number, word]) => `${number} ${word}`);
  if (summaries.length === 0) return 'no monitors';
  const moved = [...changes, ...slos, ...listOtherChanges(result)].filter(
    (change) => takenFrom(change, result.owner) !== '',
  );
  return summaries.join(', ') + (moved.length === 0 ? '' : `; ${moved.length} with a new owner`);
}
