/** The proof of one incident: fetched from this site, verified on this device. */
import { dayOf, sourceOfAsOf, timeOf, type Authorities, type Proof } from '@trustmonitor/evidence';
import type { Bundle } from '@trustmonitor/protocol';
import { authorityInput } from '../authority.ts';
import { OLD_BROWSER } from '../browser.ts';
import { card, fingerprintField, keepingFocus, keyCard } from '../cards.ts';
import { checksOf, limitsOf } from '../checks.ts';
import { definitions, element, find } from '../dom.ts';
import { gradeCard } from '../grade.ts';
import { verifyFile } from '../verified.ts';
import { limitsSection } from './limits.ts';
import { regionsOf } from './regions.ts';
import { screenshotsOf } from './screenshots.ts';
import { ASKED, SOURCE, fetchProof, type Given } from './source.ts';
import { nameOf, ownerOf, summaryOf } from './summary.ts';
import { timelineOf } from './timeline.ts';
import { timestampsOf } from './timestamps.ts';

const PENDING_MS = 2_000;

/** The reader's inputs, which outlast each verification. */
interface Inputs {
  readonly pinning: Node;
  readonly field: Node;
  known: string | null;
  authorities?: Authorities | undefined;
}

async function verify(given: Given, inputs: Inputs): Promise<void> {
  const trust = { known: inputs.known, offered: [given.root] };
  const verified = await verifyFile(
    given.bytes,
    trust,
    (text) => showState(text, 'wait'),
    inputs.authorities,
  );
  keepingFocus(() => show(verified, given, inputs));
}

function show(verified: Proof, given: Given, inputs: Inputs): void {
  const {
    integrity,
    key,
    report: { grade },
  } = verified;
  const story = verified.kind === 'incident' ? verified.story : null;
  const proof = find('proof', HTMLElement);
  proof.hidden = false;
  const cards = [
    card('integrity', integrity),
    key === null ? inputs.field : keyCard(key, inputs.field),
  ];
  // A valid file of another incident, or a report, proves nothing about this one.
  if (grade === null || story === null || (ASKED !== null && ASKED !== story.incident)) {
    document.title = 'Not verified · Evidence';
    showState(`Not verified: ${explainRefusal(verified)}. Do not rely on it.`, 'fail');
    proof.replaceChildren(
      ...(inputs.known === null ? [] : cards),
      ...(inputs.authorities === undefined ? [] : [inputs.pinning]),
      ...(grade === null ? [fileOf(verified)] : []),
    );
    return;
  }
  const bundle = JSON.parse(new TextDecoder().decode(given.bytes)) as Bundle;
  document.title = `${nameOf(story, given.about)} ${story.happened} · Evidence`;
  find('notice', HTMLElement).hidden = true;
  find('owner', HTMLElement).replaceChildren(...ownerOf(given.about));
  proof.replaceChildren(
    summaryOf(story, given.about),
    element('div', { class: 'worth' }, ...cards, gradeCard(grade)),
    limitsSection(),
    ...screenshotsOf(bundle),
    timelineOf(story),
    ...regionsOf(story, grade, given.places),
    ...(bundle.timestamps === undefined
      ? []
      : [timestampsOf(bundle.timestamps, verified, inputs.pinning)]),
    fileOf(verified),
  );
}

function explainRefusal({ key, report }: Proof): string {
  if (key?.state === 'other') return 'it is signed by another key';
  return report.checks.find(({ ok }) => !ok)?.detail ?? 'this is not the evidence of this incident';
}

function fileOf(verified: Proof): Node {
  const { report } = verified;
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
    element('pre', {}, 'trustmonitor verify evidence.json --root FINGERPRINT'),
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
      ...(passed ? limitsOf(verified) : []),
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
  if (OLD_BROWSER !== null) {
    showState(OLD_BROWSER, 'wait');
    return;
  }
  try {
    const given = await fetchProof();
    if (given === null) {
      showState('The evidence is still being signed. This takes a moment.', 'wait');
      setTimeout(() => void start(), PENDING_MS);
      return;
    }
    const inputs: Inputs = {
      known: null,
      field: fingerprintField((known) => {
        inputs.known = known;
        void verify(given, inputs);
      }),
      pinning: authorityInput((authorities) => {
        inputs.authorities = authorities;
        void verify(given, inputs);
      }),
    };
    await verify(given, inputs);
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
