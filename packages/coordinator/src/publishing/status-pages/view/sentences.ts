/** The sentences that feeds and subscribers share. Pure. */
import type { Words } from '../languages/index.ts';
import { isDeclared, type Story } from './stories.ts';
import type { MaintenanceView, Named } from './view.ts';
import { fill, formatTime, isolated, leftToRight } from './words.ts';

/** The end of an announcement is no resolution. */
export const isResolved = (story: Story): story is Story & { readonly resolvedAtMs: number } =>
  story.resolvedAtMs !== null && story.impact !== 'none';

/** It ended without a recovery that a check or a person has confirmed. */
export const isUnobserved = ({ source, outages }: Story): boolean =>
  (!isDeclared(source) || source.resolvedAtMs === null) &&
  outages.some((one) => one.isUnobserved === true);

export const nameResolution = (story: Story, words: Words): string =>
  `${isUnobserved(story) ? words.steps.unobserved : words.phases.resolved}: ${story.title}`;

/** What an incident has to do with maintenance: one sentence, or none. */
export function relateToMaintenance({ source }: Story, { incident }: Words): string[] {
  if (isDeclared(source)) return [];
  if (source.isPlanned) return [incident.planned];
  return source.maintenance?.toMs === source.beganAtMs ? [incident.overran] : [];
}

/** Each with its date and reason. Among several outages, also with its component. */
export function describeCorrections({ outages }: Story, words: Words): string[] {
  return outages.flatMap(({ component, corrections = [] }) =>
    corrections.map(({ at, kind, reason, signed }) => {
      const whose = outages.length > 1 ? `${isolated(component.name)}: ` : '';
      const when = fill(words.incident.corrected, {
        time: leftToRight(formatTime(Date.parse(at), words.timezone), words),
      });
      const what = fill(words.incident[kind ?? 'undone'], { name: isolated(reason) });
      return `${whose}${when} ${what}${signed ? '' : ` (${words.incident.unsigned})`}`;
    }),
  );
}

export function describeMaintenance(
  { fromMs, untilMs, components }: Pick<MaintenanceView, 'fromMs' | 'untilMs' | 'components'>,
  stage: MaintenanceView['stage'] | 'rescheduled' | 'extended' | 'cancelled',
  words: Words,
): string[] {
  const [from, until] = [
    leftToRight(formatTime(fromMs, words.timezone), words),
    leftToRight(formatTime(untilMs, words.timezone), words),
  ];
  // A cancelled occurrence keeps only its start.
  const when = stage === 'cancelled' ? from : fill(words.maintenance.fromTo, { from, until });
  return [words.maintenance[stage], when, ...listAffected(components, words)];
}

export function listAffected(
  components: readonly Named[],
  words: Words,
  most = Infinity,
): string[] {
  const shown = components.slice(0, most).map(({ name }) => isolated(name));
  const names = [...shown, ...(components.length > most ? ['…'] : [])].join(', ');
  return names === '' ? [] : [fill(words.incident.affects, { names })];
}
