/** The words for a value that changed, never settles, or differs between regions. */
import type { Monitor } from '@trustmonitor/protocol';
import type { WarningDetails, WarningEvent } from '../kind.ts';
import { compareTexts, quote } from './differences.ts';
import type { Finding, Text } from './track-value.ts';

const MAX_PLACES = 3;

export function describeFinding(finding: Finding, name: string, monitor: Monitor): WarningEvent {
  const { regions } = finding;
  if (finding.is === 'flapping') {
    return {
      kind: 'values',
      summary: `${name} of ${monitor.name} keeps changing`,
      reason: `its changes are not notified until it settles; it was last ${quote(finding.latest.text)}`,
      advice:
        'Read only the part that matters, with a narrower path or selector, or with matches. Or remove changes: warn.',
      regions,
    };
  }
  const { from, to } = finding;
  const { places, remarks } = compareTexts([from.text, to.text], MAX_PLACES);
  const reason = [...places.map((quotes) => quotes.join(' → ')), ...remarks].join('; ');
  return { kind: 'change', summary: `${name} of ${monitor.name} changed`, reason, regions };
}

export function describeDisagreement(
  seen: readonly (Text & { readonly region: string })[],
  name: string,
  monitor: Monitor,
): WarningDetails {
  // The smallest camp first: it is the news, and a title may be cut.
  const camps = [...Map.groupBy(seen, ({ digest }) => digest).values()].toSorted(
    (a, b) => a.length - b.length,
  );
  const texts = camps.map(([first]) => first?.text ?? '');
  const {
    places: [quoted = texts.map(quote)],
    remarks,
  } = compareTexts(texts, 1);
  const sights = camps.map((camp, i) => {
    const regions = camp.map(({ region }) => region).join(', ');
    return `${regions} ${camp.length === 1 ? 'sees' : 'see'} ${quoted[i] ?? ''}`;
  });
  const reason = [...sights, ...remarks].join('; ');
  return {
    summary: `Regions see different values for ${name} of ${monitor.name}`,
    reason,
    advice:
      'Look for a stale cache, an unfinished deployment or a hijacked name. If regions are meant to differ, give each its own monitor.',
    regions: seen.map(({ region }) => region).toSorted(),
    // A region that keeps moving would cost a write in every round.
    wording: camps.at(-1)?.[0]?.digest,
  };
}
