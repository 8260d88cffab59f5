/** Redirects end on another site than they did in the check's first answered round. */
import { targetOf, type Result } from '@trustmonitor/protocol';
import { warningKind, type WarningDetails, type SeenRound } from '../kind.ts';
import { judgeLasting, type Suspects } from '../lasting.ts';

interface Memory {
  /** Sites other than the check's own on which it usually ends. Regions may be sent to different ones. */
  readonly usual: readonly string[];
  readonly suspects?: Suspects | undefined;
}

/** One object serves the many monitors that end on their own site. */
const AT_HOME: Memory = { usual: [] };

export const MOVED = warningKind<Memory>({
  name: 'moved',
  stored: (memory) => memory,
  appliesTo: ({ check }) => 'http' in check,
  judge: (seen, memory) => {
    const answers = seen.results.filter(({ final, outcome }) => final && outcome === 'up');
    if (answers.length === 0) return { memory };
    const away = answers.filter((result) => isAway(result, seen));
    // Another edit than that of the URL does not accept a move that is being warned of.
    const isKnown = memory !== undefined || (seen.open.length > 0 && away.length > 0);
    if (!isKnown) return { memory: learnt(away), problems: [] };
    const known = memory ?? AT_HOME;
    const moved = away.filter((result) => !known.usual.includes(siteOf(endOf(result))));
    const judged = judgeLasting(seen, known.suspects, problemsOf(moved, seen), {});
    const suspects = judged.memory;
    return { ...judged, memory: suspects === known.suspects ? known : { ...known, suspects } };
  },
});

function learnt(away: readonly Result[]): Memory {
  return away.length === 0 ? AT_HOME : { usual: [...new Set(away.map(endOf).map(siteOf))] };
}

const endOf = ({ response }: Result): string => response?.redirects.at(-1) ?? '';

function isAway(result: Result, { monitor }: SeenRound): boolean {
  const end = endOf(result);
  return end !== '' && siteOf(end) !== siteOf(targetOf(monitor.check));
}

/** The host, without `www.` and without the numbers of servers such as `cdn3.example.com`. */
function siteOf(url: string): string {
  if (!URL.canParse(url)) return url;
  const host = new URL(url).hostname.replace(/\.$/, '');
  return host.replace(/^www\d*\./, '').replace(/^([a-z-]+)\d+(?=\..+\.)/, '$1');
}

function problemsOf(moved: readonly Result[], { monitor }: SeenRound): WarningDetails[] {
  const [first] = moved;
  if (first === undefined) return [];
  return [
    {
      summary: `${monitor.name} now ends on another site: ${siteOf(endOf(first))}`,
      reason: `${targetOf(monitor.check)} redirects to ${endOf(first)}`,
      advice:
        'If this is a sign-in page or a parked domain, the monitor does not check your service. ' +
        'If the move is intended, change its url to the new address.',
      regions: moved.map(({ region }) => region),
    },
  ];
}
