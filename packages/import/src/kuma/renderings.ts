/** Renders a template as Uptime Kuma does, and its translation as a channel does, on the same examples. */
import { Liquid } from 'liquidjs';
import { withoutClock } from './translate.ts';

export type State = 'down' | 'up';

export const STATE_WORDS = { down: '🔴 Down', up: '✅ Up' } as const;

const AT = '2026-07-31T22:34:56.000Z';
const REASON = 'HTTP 503 Service Unavailable';
const MONITORS = [
  { name: 'Shop', url: 'https://shop.example/', hostname: null },
  // What Kuma's `url` holds for a host is a leftover of its form.
  { name: 'Router', url: 'router.example', hostname: 'router.example' },
];
/** A time that is read in the importer's own zone cannot be right in both this zone and Kuma's. */
const OTHER_ZONE = 'Asia/Kathmandu';

const LIMITS = { templates: {}, memoryLimit: 100_000 };

function writeWallTime(timeZone: string): string {
  // Swedish writes dates as ISO 8601 does.
  return new Date(AT).toLocaleString('sv-SE', { timeZone });
}

function renderInKuma(template: string, state: State, zone: string, timezone: string): string[] {
  const [status, msg] = [STATE_WORDS[state], state === 'up' ? 'OK' : REASON];
  const offset = new Date(AT).toLocaleString('en', { timeZone: zone, timeZoneName: 'longOffset' });
  const heartbeatJSON = {
    status: Number(state === 'up'),
    msg,
    time: writeWallTime('UTC'),
    localDateTime: writeWallTime(zone),
    timezone,
    timezoneOffset: /GMT(.+)/.exec(offset)?.[1] ?? '+00:00',
  };
  const engine = new Liquid(LIMITS);
  return MONITORS.map((monitorJSON) => {
    const { name, url } = monitorJSON;
    const values = {
      ...{ name, status, hostnameOrURL: url, NAME: name, STATUS: status, HOSTNAME_OR_URL: url },
      ...{ monitorJSON, heartbeatJSON, msg: `[${name}] [${status}] ${msg}` },
    };
    return String(engine.parseAndRenderSync(withoutClock(template), values)).trim();
  });
}

function renderHere(template: string, zone: string): string[] {
  const strict = { strictVariables: true, strictFilters: true, lenientIf: true };
  const engine = new Liquid({ ...LIMITS, ...strict, timezoneOffset: zone });
  return MONITORS.map(({ name, url }) => {
    const values = { monitor: { name, target: url }, reason: REASON, at: AT };
    return String(engine.parseAndRenderSync(template, values)).trim();
  });
}

/** What the translation says otherwise than Kuma; null if nothing. */
export function findDifference(
  template: string,
  translated: string,
  state: State,
  timezone: string,
): string | null {
  try {
    for (const zone of [timezone, OTHER_ZONE]) {
      const theirs = renderInKuma(template, state, zone, timezone);
      const ours = renderHere(translated, zone);
      const at = theirs.findIndex((words, i) => words !== ours[i]);
      if (at >= 0) return `it would say ${quote(ours[at])} where Kuma says ${quote(theirs[at])}`;
    }
    return null;
  } catch (error) {
    return `it fails here with ${quote(error instanceof Error ? error.message : '')}`;
  }
}

const quote = (words = ''): string =>
  JSON.stringify(words.length > 80 ? `${words.slice(0, 79)}…` : words);

/** Whether Kuma's reader can tell a recovery from an outage by it. */
export const showsState = (template: string): boolean =>
  renderInKuma(template, 'down', 'UTC', 'UTC').join() !==
  renderInKuma(template, 'up', 'UTC', 'UTC').join();
