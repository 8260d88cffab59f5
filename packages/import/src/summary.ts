/** What a user must know about an import, the most harmful first. */
import type { Imported } from './draft.ts';
import type { Loss } from './notes.ts';

const some = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const leftOut = (count: number, noun: string): string =>
  `${some(count, noun)} ${count === 1 ? 'was' : 'were'} left out`;

const NEW_CHANNEL =
  'Without `routing`, a channel that you add also gets the alerts of all other monitors that have no `alerts`. ' +
  'Name it in the `alerts` of its own monitors, and list the channels for the others in `routing.notify`.';

/** Lines to print; none if nothing is missing and nobody needs an account. */
export function summaryOf({ rotations, notes }: Imported): string[] {
  const lost = (loss: Loss) => notes.filter((note) => note.lost === loss).length;
  const lines: [count: number, sentence: string][] = [
    [lost('source'), 'The input is incomplete, so monitors may be missing.'],
    [lost('monitor'), `${leftOut(lost('monitor'), 'monitor')}.`],
    [lost('step'), `${some(lost('step'), 'journey')} lost requests.`],
    [lost('channel'), `${leftOut(lost('channel'), 'channel')}.`],
    [lost('channel'), NEW_CHANNEL],
    [lost('recipient'), 'Some recipients would not be notified.'],
    [lost('rotation'), `${leftOut(lost('rotation'), 'on-call schedule')}.`],
    [
      lost('assertion'),
      `${leftOut(lost('assertion'), 'condition')}, so some failures would go unnoticed.`,
    ],
    [lost('setting'), `${leftOut(lost('setting'), 'setting')}.`],
    [
      lost('difference'),
      `${some(lost('difference'), 'difference')} could change a verdict or a notification.`,
    ],
  ];
  const sentences = lines.filter(([count]) => count > 0).map(([, sentence]) => sentence);
  return [...sentences, ...invitationsFor(rotations)];
}

/** The server refuses a rotation with somebody whom it could not notify. */
function invitationsFor(rotations: Imported['rotations']): string[] {
  const emails = new Set(rotations.flatMap(({ people = [] }) => people));
  if (emails.size === 0) return [];
  return [
    'The file applies only when everybody in its rotations has an account. First invite those who have none:',
    ...[...emails].map((email) => `  trustmonitor users add --role responder ${asArgument(email)}`),
  ];
}

const asArgument = (text: string): string =>
  /^\w[\w.+@-]*$/.test(text) ? text : `-- '${text.replaceAll("'", "'\\''")}'`;
