/** Hints about a valid file that may not mean what its author thinks. */
import { isReadDifferently } from '@trustmonitor/alerting';
import type { LoadedMonitors } from '@trustmonitor/import/monitors-file';
import {
  ALWAYS_ON,
  checkKindOf,
  completeMonitor,
  DEFAULT_CHECK_TYPE,
  findChoice,
  findTargetFlaw,
} from '@trustmonitor/protocol';

type Body = LoadedMonitors['body'];

export const listHints = (body: Body): string[] => [
  ...listTargetFlaws(body),
  ...listCronHints(body),
  ...listIdleChoices(body),
];

/** For judgements that the file turns off in vain. */
function listIdleChoices({ defaults, monitors }: Body): string[] {
  return ALWAYS_ON.filter((name) =>
    [defaults, ...monitors].some(({ strict }) => findChoice(name, strict) === false),
  ).map(
    (name) =>
      `Warning: \`${name}: false\` has no effect, because that rule is always on. Remove it from \`strict\`.`,
  );
}

function listTargetFlaws({ defaults, monitors }: Body): string[] {
  // Completing every monitor of a large file takes seconds.
  const others = monitors.filter((input) => checkKindOf(input).type !== DEFAULT_CHECK_TYPE);
  return others.flatMap((input) => {
    const monitor = completeMonitor(input, defaults);
    const flaw = findTargetFlaw(monitor, input.url);
    return flaw === null ? [] : `Warning: in ${monitor.id}, ${flaw.reason}. ${flaw.advice}`;
  });
}

/** For heartbeats whose cron expression means other days to other schedulers. */
function listCronHints({ defaults, monitors }: Body): string[] {
  return monitors
    .filter(({ heartbeat }) => isReadDifferently(heartbeat?.cron ?? ''))
    .map((input) => completeMonitor(input, defaults))
    .map(
      ({ id }) =>
        `Hint: ${id} is expected only on days that match both day fields, as in Debian's cron. ` +
        'If your scheduler takes either, write a range for the star, such as 1-31/2.',
    );
}
