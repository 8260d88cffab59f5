/** Notifies the people who ask for it when they go on call. */
import { channelKindOf } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { writeShiftStart } from '../../messages/kinds/shift.ts';
import { hasShiftNotices, swapAnnounced } from '../../recipients/on-call/people-table.ts';
import { findPerson, loadPeople, type Person } from '../../recipients/on-call/people.ts';
import { selectRotations } from '../../recipients/on-call/rotations-table.ts';
import { AHEAD_MS, nameOf, shiftsOf, whoIsOn } from '../../recipients/on-call/schedule.ts';
import { enqueue } from './enqueue.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

export class ShiftAnnouncer extends BackgroundJob<TaskDeps & { readonly apiUrl: string }> {
  protected readonly plan = { name: 'announce-shifts', everyMs: 20_000 };

  async run(): Promise<void> {
    const { database, clock, apiUrl } = this.deps;
    if (!(await hasShiftNotices(database))) return;
    const [people, rotations, atMs] = [
      await loadPeople(database),
      await selectRotations(database),
      clock(),
    ];
    for (const person of people) {
      const { announced } = person;
      if (announced === null) continue;
      const isAmong = (names: readonly string[]) =>
        names.some((who) => findPerson(people, who) === person);
      const theirs = rotations.filter((one) => isAmong(whoIsOn(one, atMs)));
      const ids = theirs.map(({ definition }) => definition.id);
      if (ids.join() === announced.join()) continue;
      await database.transaction(async (tx) => {
        if (!(await swapAnnounced(tx, person.id, announced, ids))) return;
        for (const one of theirs.filter(({ definition }) => !announced.includes(definition.id))) {
          const relief = shiftsOf(one, atMs, atMs + AHEAD_MS).find(
            (shift) => !isAmong(shift.people),
          );
          const rotation = { id: one.definition.id, name: nameOf(one) };
          const message = writeShiftStart(
            rotation,
            { atMs, untilMs: relief?.fromMs ?? null },
            apiUrl,
          );
          await enqueue(tx, await chooseChannel(tx, person), message);
        }
      });
    }
  }
}

/** Their first that works, and if possible one that wakes nobody. */
async function chooseChannel(db: Queryable, { channels }: Person): Promise<string[]> {
  const failing = await selectFailingChannels(db);
  const usable = channels.flatMap(({ id, stored }) =>
    stored ? [{ id, type: stored.definition.type }] : [],
  );
  const working = usable.filter(({ id }) => !failing.includes(id));
  const chosen =
    working.find(({ type }) => !channelKindOf(type).traits.isPaging) ?? working[0] ?? usable[0];
  return chosen === undefined ? [] : [chosen.id];
}
