/** A group that a status page shows is one row there, so it becomes a composite, and its members stay hidden. */
import { SILENT_LABEL } from '@trustmonitor/protocol';
import type { Draft } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { given, isTrue, numberOf, type Fields } from '../values.ts';
import { nameOf, placeOf, type MonitorTree } from './groups.ts';

/** `idAt`: the ids of the imported monitors, by their places. */
export function draftComposite(
  group: Fields,
  tree: MonitorTree,
  idAt: ReadonlyMap<string, string>,
  note: AddNote,
): Draft[] {
  const imported = tree.within(numberOf(group['id']) ?? 0).filter((one) => idAt.has(placeOf(one)));
  if (imported.length === 0 || isTrue(group['upside_down'])) {
    const why = imported.length === 0 ? 'it has no imported monitor' : 'it is upside down';
    note(`has no row on status pages: ${why}`, 'setting');
    return [];
  }
  // Kuma skips a paused member. Here it would make the composite unknown.
  const active = imported.filter((one) => tree.isActive(one));
  const members = active.length === 0 ? imported : active;
  if (members.length < imported.length) {
    note(
      'leaves out its paused monitors: add them to its `members` when you resume them',
      'remark',
    );
  }
  const input = {
    name: nameOf(group).slice(0, 200),
    type: 'composite',
    ...given({ group: tree.pathOf(group), enabled: active.length === 0 ? false : null }),
    members: members.map((one) => idAt.get(placeOf(one))),
    downWhen: 'any',
    // Its members notify its channels already.
    alerts: [],
    labels: { [SILENT_LABEL.name]: SILENT_LABEL.value },
  };
  return [{ where: placeOf(group), input }];
}
