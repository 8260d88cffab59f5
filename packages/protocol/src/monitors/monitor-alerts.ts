/** A monitor's own `alerts`, in their written and complete forms. */
import Type, { type Static } from 'typebox';
import { formatDuration } from '../values/duration.ts';
import type { Monitor } from './monitor.ts';
import { delayAt, reminderAt } from '../resources/routing.ts';
import { RecipientName } from '../resources/recipient.ts';
import { Strict } from '../schema.ts';
import { given, type Fields } from '../check-definitions/written-fields.ts';
import { DurationInput } from '../parsing/bad-field.ts';

type Alert = NonNullable<Monitor['alerts']>[number];

export const AlertsInput = Type.Array(
  Strict({
    notify: RecipientName,
    after: Type.Optional(DurationInput),
    remindEvery: Type.Optional(DurationInput),
    onResolve: Type.Optional(Type.Boolean()),
  }),
  { maxItems: 16 },
);

/** Omits defaults, so that older monitors stay unchanged. */
export function completeAlert(
  { notify, after, remindEvery, onResolve }: Static<typeof AlertsInput>[number],
  i: number,
): Alert {
  const afterMs = delayAt(after ?? 0, `/alerts/${i}/after`);
  const remindEveryMs =
    remindEvery === undefined ? null : reminderAt(remindEvery, `/alerts/${i}/remindEvery`);
  return {
    notify,
    onResolve: onResolve ?? true,
    ...(afterMs === 0 ? {} : { afterMs }),
    ...(remindEveryMs === null ? {} : { remindEveryMs }),
  };
}

export function writtenAlert({ notify, onResolve, afterMs, remindEveryMs }: Alert): Fields {
  return given({
    notify,
    after: afterMs === undefined ? null : formatDuration(afterMs),
    remindEvery: remindEveryMs === undefined ? null : formatDuration(remindEveryMs),
    onResolve: onResolve ? null : false,
  });
}
