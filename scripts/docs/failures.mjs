// The tables of docs/failures.md, from the failure classes and the retry policy that a monitor gets.
import {
  FAILURE_CLASSES,
  completeMonitor,
  failureClassV1,
} from '../../packages/protocol/src/index.ts';
import { code, tableOf } from './markdown.mjs';

const POLICY = completeMonitor({ name: 'example', url: 'https://example.com/' }).check.retries;

/** The first attempt gets the whole timeout, so these leave no time for another. */
const OUT_OF_TIME = ['connect_timeout', 'read_timeout'];

function findOutcome(name, { attribution }) {
  if (attribution !== 'target' && attribution !== 'resolver') return 'abstaining';
  const isRetried = POLICY.classes.includes(failureClassV1(name)) && !OUT_OF_TIME.includes(name);
  return isRetried ? 'retried' : 'final';
}

const listClasses = (outcome) =>
  tableOf(
    ['class', 'meaning'],
    Object.entries(FAILURE_CLASSES)
      .filter(([name, about]) => findOutcome(name, about) === outcome)
      .map(([name, { words }]) => [code(name), words]),
  );

export const failureTables = () => ({
  policy: [
    `- A monitor's ${code('retries')} says how often a check is tried again. The default is ${POLICY.count}.\n`,
    `- The first retry waits for a random time of up to ${POLICY.backoffMs} ms. That limit doubles with each further one.\n`,
  ].join(''),
  retried: listClasses('retried'),
  final: listClasses('final'),
  abstaining: listClasses('abstaining'),
});
