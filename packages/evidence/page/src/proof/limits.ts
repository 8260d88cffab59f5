/** What a proof leaves open, and its terms, for a reader who is no engineer. */
import { definitions, element } from '../dom.ts';

const LIMITS = [
  'What happened in between. Only the start and the end of the outage are checked.',
  'That it did not begin earlier, or happen again. The operator chooses what to publish.',
  'What caused the error, or what your own users saw.',
  'Where the checking machines are, and who owns them.',
];

const TERMS = [
  ['Operator', 'The party that runs this monitoring and publishes this page.'],
  ['Agent', 'A machine that checks the service, and signs what it saw: its vote.'],
  ['Coordinator', 'The operator’s server, which counts the votes and records the incident.'],
  ['Root', 'The operator’s main key. Its fingerprint identifies it.'],
  ['Key ring', 'The signed list of agents and their keys.'],
  ['Log', 'A list of everything that was signed. Entries can be added, and not changed.'],
  ['Checkpoint', 'The state of the log at one moment.'],
  ['Witness', 'A machine that signs a checkpoint with its own clock, against backdating.'],
] as const;

export function limitsSection(): Node {
  return element(
    'section',
    { id: 'limits' },
    element('h2', {}, 'What this does not prove'),
    element('ul', { class: 'open-ends' }, ...LIMITS.map((limit) => element('li', {}, limit))),
    element(
      'details',
      { class: 'on-paper' },
      element('summary', {}, 'Terms on this page'),
      definitions(TERMS),
    ),
  );
}
