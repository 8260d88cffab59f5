/** Describes a flood in one sentence, within the privacy settings. */
import { createHmac } from 'node:crypto';
import type { Flood } from '@trustmonitor/alerting';
import { cleanText as visibleText, markUnsafe } from '@trustmonitor/protocol';
import type { Sighting } from './flood-watch.ts';

export interface Privacy {
  /** `hash`: stable for an address, and only this agent can tell which it is. */
  readonly addresses: 'hidden' | 'hash' | 'shown';
  readonly paths: 'hidden' | 'shown';
  /** For hashes. */
  readonly key: Uint8Array;
}

/** For the log of this machine. */
export const IN_FULL: Privacy = { addresses: 'shown', paths: 'shown', key: new Uint8Array() };

const HASH_CHARS = 12;
/** As in a report. */
const MAX_WORDS_CHARS = 400;
const MAX_PATHS_CHARS = 150;
const LIKELY_PROXY =
  'it forwards for several clients, so it is likely a proxy that belongs in trustedProxies, and is banned only if you confirm it';

export function shownName(name: string | null, { addresses, key }: Privacy): string | null {
  if (name === null || addresses === 'hidden') return null;
  if (addresses === 'shown') return name;
  return createHmac('sha256', key).update(name).digest('hex').slice(0, HASH_CHARS);
}

/** Describes the largest flood, and why the first of `spared` is not banned; null if there is none. */
export function sightingWords(
  sighting: Sighting,
  privacy: Privacy,
  spared: ReadonlyMap<string, string> = new Map(),
): string | null {
  const [largest, ...others] = sighting.floods;
  if (largest === undefined) return null;
  const more = others.length === 0 ? '' : `; other addresses flooding: ${others.length}`;
  const words = floodWords(largest, sighting, privacy) + more;
  const [name, why] = [...spared][0] ?? [];
  if (name === undefined) return words;
  const who = name === largest.name ? 'It' : (shownName(name, privacy) ?? 'Another client');
  const rest = spared.size > 1 ? `; others not banned: ${spared.size - 1}` : '';
  const excuse = `. ${who} ${why}${rest}`;
  // The excuse of a proxy says the same, and a report has no room for both.
  const brief =
    name === largest.name && why?.includes('likely a proxy')
      ? words.replace(`; ${LIKELY_PROXY}`, '')
      : words;
  return markUnsafe(brief.slice(0, MAX_WORDS_CHARS - excuse.length)) + excuse;
}

/** `One address (192.0.2.7) made 80 % of 12000 requests in the last minute (usually at most 40), ...` */
export function floodWords(flood: Flood, sighting: Sighting, privacy: Privacy): string {
  const { from, requests, errors, usual } = flood;
  const name = shownName(flood.name, privacy);
  const who = name === null ? `One ${from}` : `One ${from} (${name})`;
  const made =
    from === 'all'
      ? `${sighting.clients.length} addresses made ${sighting.requests} requests in the last minute (usually ${usual})`
      : `${who} made ${percent(requests, sighting.requests)} of ${sighting.requests} requests in the last minute (the busiest usually makes ${usual})`;
  const isProxy = flood.name !== null && sighting.isProxy(flood.name);
  // A report has room for only one of the two.
  const paths = privacy.paths === 'shown' && !isProxy ? visibleText(sighting.paths.join(', ')) : '';
  return [
    made,
    ...(errors === 0 ? [] : [`${percent(errors, requests)} got 4xx`]),
    ...(isProxy ? [LIKELY_PROXY] : []),
    ...(paths === '' ? [] : [`most requested: ${markUnsafe(paths.slice(0, MAX_PATHS_CHARS))}`]),
  ].join('; ');
}

const percent = (part: number, whole: number): string => `${Math.round((100 * part) / whole)} %`;
