/** The top of the page: who, what happened, and for how long. */
import { dayOf, describeOutage, timeOf, type Story } from '@trustmonitor/evidence';
import { formatSpan } from '@trustmonitor/protocol';
import { element } from '../dom.ts';
import { sightingsOf } from '../sightings.ts';
import type { About } from './source.ts';

export function ownerOf({ owner, logo }: About): Node[] {
  const image = logo === undefined ? null : element('img', { src: logo, alt: '', height: 36 });
  image?.addEventListener('error', () => image.remove());
  return [...(image === null ? [] : [image]), element('bdi', {}, owner ?? '')];
}

/** The monitor's signed id stands in where the site gives no name. */
export const nameOf = ({ monitor }: Story, { names = {} }: About): string =>
  (Object.hasOwn(names, monitor) ? names[monitor] : undefined) ?? monitor;

export function summaryOf(story: Story, about: About): Node {
  const { happened, confirmation, target, monitor, beganAtMs } = story;
  const name = nameOf(story, about);
  const outage = describeOutage(story);
  const isNamed = name !== monitor;
  const subject = element('bdi', isNamed ? { class: 'unsigned' } : {}, name);
  const unsigned = [
    ...(isNamed ? ['the underlined name'] : []),
    ...(about.owner === undefined ? [] : ['the owner’s name and logo']),
  ].join(', and ');
  return element(
    'section',
    { class: 'summary' },
    element('p', { class: 'when' }, `${dayOf(beganAtMs)} · ${confirmation}`),
    element('h1', { id: 'headline' }, subject, ` ${happened}`),
    element('p', { class: 'reason' }, 'Reason: ', element('bdi', {}, outage.reason)),
    element('p', { class: 'target' }, 'Signed target: ', element('bdi', { class: 'mono' }, target)),
    element('p', { class: 'aside' }, unsigned && `From this site, and not signed: ${unsigned}.`),
    periodOf(story),
    ...sightingsOf(outage),
  );
}

function periodOf(story: Story): Node {
  const { beganAtMs, endedAtMs, recordedAtMs, phases, unobserved, isSeenUp, isMoved } = story;
  const endMs = endedAtMs ?? recordedAtMs;
  const isManual = endedAtMs !== null && !isSeenUp;
  const ending = endedAtMs === null ? 'open' : isManual ? 'manual' : 'up';
  const segments = phases.map(({ verdict, fromMs, toMs }) => {
    const segment = element('i', { class: verdict });
    segment.style.flexGrow = String(Math.max(1, toMs - fromMs));
    return segment;
  });
  const lasted = formatSpan(Math.max(1_000, endMs - beganAtMs - (unobserved?.totalMs ?? 0)));
  const remarks = [
    unobserved && `${formatSpan(unobserved.totalMs)} more not observed`,
    isMoved && endedAtMs !== null && 'partly on the operator’s word',
  ];
  const remark = remarks.filter(Boolean).join(', ');
  const isLasting = endedAtMs !== null || endMs - beganAtMs >= 1_000;
  return element(
    'div',
    { class: 'period' },
    element('div', { class: `bar ends-${ending}`, 'aria-hidden': 'true' }, ...segments),
    element(
      'dl',
      {},
      fact('Began', `${timeOf(beganAtMs)} UTC`, dayOf(beganAtMs)),
      endedAtMs === null
        ? fact('Duration', isLasting ? `at least ${lasted}` : 'not known', remark)
        : fact('Duration', isManual && !isMoved ? `at least ${lasted}` : lasted, remark),
      fact(ENDINGS[ending], `${timeOf(endMs)} UTC`, dayOf(endMs)),
    ),
  );
}

const ENDINGS = { up: 'Up again', manual: 'Closed by hand', open: 'Still open at' } as const;

function fact(name: string, value: string, below: string): Node {
  const text = element('dd', {}, element('b', {}, value), element('span', {}, below));
  return element('div', {}, element('dt', {}, name), text);
}
