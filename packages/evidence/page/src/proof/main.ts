/** The proof of one incident: fetched from this site, verified on this device. */
import { dayOf, sourceOfAsOf, storyOf, timeOf, type Authorities } from '@trustmonitor/evidence';
import type { Bundle, IncidentStatement } from '@trustmonitor/protocol';
import { authorityInput } from '../authority.ts';
import { definitions, element, find, markOf } from '../dom.ts';
import { gradeCard } from '../grade.ts';
import { checksOf, endsOf, holdingOf } from '../result.ts';
import { verifyFile, type Verified } from '../verified.ts';
import { limitsSection } from './limits.ts';
import { regionsOf } from './regions.ts';
import { screenshotsOf } from './screenshots.ts';
import { ASKED, SOURCE, fetchProof, type Given } from './source.ts';
import { nameOf, ownerOf, summaryOf } from './summary.ts';
import { timelineOf } from './timeline.ts';
import { timestampsOf } from './timestamps.ts';
import { vouchingOf, type KeyState } from './vouching.ts';

const PENDING_MS = 2_000;

/** The reader's inputs, which outlast each verification. */
interface Inputs {
  readonly pinning: Node;
  readonly vouching: Node;
  authorities?: Authorities | undefined;
}

function show(given: Given, inputs: Inputs): void {
  const verified = verifyFile(given.bytes, given.root, inputs.authorities);
  const { grade, statement, checks } = verified.report;
  const proof = find('proof', HTMLElement);
  proof.hidden = false;
  if (grade === null || !isAskedFor(statement)) {
    const failed = checks.find(({ ok }) => !ok)?.detail;
    showState(
      `Not verified: ${failed ?? 'this is not the proof of this incident'}. Do not rely on it.`,
      'fail',
    );
    const pinning = inputs.authorities === undefined ? [] : [inputs.pinning];
    proof.replaceChildren(...pinning, ...(failed === undefined ? [] : [fileOf(verified)]));
    return;
  }
  const bundle = JSON.parse(new TextDecoder().decode(given.bytes)) as Bundle;
  const story = storyOf(bundle, verified.report.bounded);
  document.title = `${nameOf(story, given.about)} ${story.happened} · Proof`;
  find('notice', HTMLElement).hidden = true;
  find('owner', HTMLElement).replaceChildren(...ownerOf(given.about));
  const verdict = element('div', { id: 'verdict', 'data-holding': holdingOf(checks) });
  proof.replaceChildren(
    summaryOf(story, given.about),
    element('div', { class: 'worth' }, verdict, gradeCard(grade)),
    limitsSection(),
    ...screenshotsOf(bundle),
    timelineOf(story),
    ...regionsOf(story, grade, given.places),
    inputs.vouching,
    ...(bundle.timestamps === undefined
      ? []
      : [timestampsOf(bundle.timestamps, verified, inputs.pinning)]),
    fileOf(verified),
  );
  showKey(document.body.dataset['key'] as KeyState);
}

/** A valid file of another incident, or a report, proves nothing about this one. */
function isAskedFor(statement: Partial<IncidentStatement> | null): boolean {
  const { incident } = statement?.predicate ?? {};
  return incident !== undefined && (ASKED === null || ASKED === incident);
}

const VERDICTS = {
  unknown: [
    'warn',
    'The signatures are valid. One step is left',
    'They match a key from this site, so for now you rely on this site. Find the operator’s fingerprint in your contract, or ask them for it.',
  ],
  known: ['pass', 'Verified with the key that you know', 'You need not trust this site.'],
  other: ['fail', 'Signed with another key than yours', 'Do not rely on this page.'],
} as const;

/** Green only once the reader has named the key. */
function showKey(key: KeyState): void {
  document.body.dataset['key'] = key;
  const verdict = document.getElementById('verdict');
  if (verdict === null) return;
  const [mark, title, text] = VERDICTS[key];
  const compare = element('a', { href: '#fingerprint' }, 'Enter the fingerprint.');
  verdict.className = `banner ${mark}`;
  verdict.replaceChildren(
    markOf(mark),
    element('p', { class: 'title' }, title),
    element('p', {}, `${text} `, ...(key === 'unknown' ? [compare] : [])),
    element(
      'p',
      {},
      key === 'other' ? '' : `Checked on this device. ${verdict.dataset['holding']}`,
    ),
  );
}

function fileOf(verified: Verified): Node {
  const { report, openEnds } = verified;
  const { asOf, passed, bundleDigest } = report;
  const download = (href: string, name: string, words: string, kind = 'button'): Node =>
    element('a', { href, download: name, class: kind }, words);
  const moment = asOf && `${dayOf(asOf.at)}, ${timeOf(asOf.at)} UTC (${sourceOfAsOf(asOf)})`;
  return element(
    'section',
    { id: 'file' },
    element('h2', {}, 'The evidence'),
    element(
      'p',
      {},
      'This page only displays the signed file. Keep the file, and verify it offline:',
    ),
    element('pre', {}, 'trustmonitor verify evidence.json --root root.json'),
    element(
      'p',
      { class: 'actions' },
      download(SOURCE.evidence, 'evidence.json', 'Download evidence'),
      download(SOURCE.root, 'root.json', 'Download root file', 'button plain'),
    ),
    definitions([
      ...(moment === null ? [] : [['As of', moment] as const]),
      ['SHA-256', bundleDigest],
      ['This page', location.href.replace(/#.*/, '')],
    ]),
    element(
      'details',
      { class: 'all-checks', ...(!passed && { open: '' }) },
      element('summary', {}, `All ${report.checks.length} checks`),
      checksOf(verified),
      ...(passed ? openEnds.flatMap(([, ends]) => endsOf('Technical limits', ends)) : []),
    ),
  );
}

function showState(text: string, kind: 'wait' | 'fail'): void {
  const notice = find('notice', HTMLElement);
  notice.hidden = false;
  notice.className = kind;
  find('state', HTMLElement).textContent = text;
}

async function start(): Promise<void> {
  try {
    const given = await fetchProof();
    if (given === null) {
      showState('The proof is still being signed. This takes a moment.', 'wait');
      setTimeout(() => void start(), PENDING_MS);
      return;
    }
    const inputs: Inputs = {
      vouching: vouchingOf(given.root, showKey),
      pinning: authorityInput((authorities) => {
        inputs.authorities = authorities;
        show(given, inputs);
      }),
    };
    show(given, inputs);
  } catch (error) {
    const isOffline = error instanceof TypeError || !(error instanceof Error);
    showState(isOffline ? 'Cannot reach the site. Try again later.' : error.message, 'fail');
  }
}

if (SOURCE.back !== null) {
  find('back', HTMLElement).append(element('a', { href: SOURCE.back }, 'Back to the status page'));
}
// Paper cannot be unfolded.
addEventListener('beforeprint', () => {
  for (const one of document.querySelectorAll('#timeline details, .on-paper'))
    one.setAttribute('open', '');
});
void start();
