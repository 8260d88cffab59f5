/** Whether regions or addresses separate the failures from the successes. */
import { findCulprit, tallySightings, type Tally } from '@trustmonitor/alerting';
import { expect, test } from 'vitest';

/** `eu:B` failed at B, and `eu:a` passed at A. Rounds are separated by `|`. A and B are in one DNS answer. */
function blame(story: string): string {
  const sightings = story.split('|').flatMap((round, atMs) =>
    round
      .trim()
      .split(' ')
      .map((word) => {
        const [region = '', letter = ''] = word.split(':');
        const address = letter.toUpperCase();
        const offered = 'AB'.includes(address) ? ['A', 'B'] : [address];
        const failure = letter === address ? '502' : null;
        return { region, host: 'shop', address, offered, failure, round: `${atMs}`, atMs };
      }),
  );
  const found = findCulprit(
    sightings.reduce<Tally[]>((all, one) => tallySightings(all, [one]), []),
  );
  return found === null ? 'neither' : `${found.by} ${found.failing.join()}`;
}

test.each([
  ['one region, at each address in turn', 'eu:B | eu:a | eu:B', 'address B'],
  ['regions fail by turns, at one address', 'eu:B us:a | eu:a us:B', 'address B'],
  ['one region has met the same address twice', 'eu:B us:a | eu:B us:a', 'address B'],
  ['one round cannot tell', 'eu:B us:a', 'region eu'],
  ['one region fails at every address', 'eu:A us:a | eu:B us:a', 'region eu'],
  ['one region has a server to itself', 'eu:C us:a | eu:C us:a', 'region eu'],
  ['all fail', 'eu:A us:B | eu:B us:A', 'neither'],
  ['the address works for another region', 'eu:B us:b | eu:a', 'neither'],
  ['the address has recovered', 'eu:B | eu:a | eu:b', 'neither'],
  ['one region has yet to see a recovery', 'eu:B us:B | eu:c | us:b | us:A', 'address A'],
  ['the address has left the DNS', 'eu:B | eu:c | eu:c | eu:c', 'neither'],
])('%s', (_, story, expected) => {
  expect(blame(story)).toBe(expected);
});
