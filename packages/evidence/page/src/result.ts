/** Renders what the reader's files say: the answer, whether they are intact, whose key signed them, and the details. */
import {
  historyOf,
  PDF_PAGES_UNSIGNED,
  reportDetails,
  sourceOfAsOf,
  type Proof,
} from '@trustmonitor/evidence';
import type { EvidenceFile, Unpacked } from '@trustmonitor/evidence/files';
import { labelAmendment } from '@trustmonitor/protocol';
import { card, keyCard } from './cards.ts';
import { checksOf, limitsOf } from './checks.ts';
import { definitions, element, markOf, type Mark } from './dom.ts';
import { gradeCard } from './grade.ts';
import { sightingsOf } from './sightings.ts';

export interface Checked {
  readonly file: EvidenceFile;
  readonly proof: Proof;
}

const PAGES = {
  mark: 'warn',
  title: 'Compare the PDF’s pages yourself',
  text: PDF_PAGES_UNSIGNED,
} as const;

export function renderResult(all: readonly Checked[], { refused, skipped }: Unpacked): Node[] {
  const [mark, title] = conclude(all, refused.length);
  const isAlone = all.length + refused.length === 1;
  const failedFirst = all.toSorted(
    (a, b) => Number(a.proof.report.passed) - Number(b.proof.report.passed),
  );
  return [
    // Takes the focus, so that keyboards and screen readers land on the result.
    element('h2', { tabindex: '-1', id: 'verdict', class: mark }, markOf(mark), title),
    ...refused.map(({ name, reason }) =>
      card('refused', {
        mark: 'fail',
        title: name,
        text: `It cannot be verified, because ${reason}.`,
      }),
    ),
    ...(!isAlone && all.some(({ file }) => file.pdf !== null) ? [card('pages', PAGES)] : []),
    ...failedFirst.flatMap((one) => (isAlone ? renderFile(one) : [foldFile(one)])),
    ...(skipped.length === 0
      ? []
      : [
          element(
            'p',
            { class: 'hint' },
            `Skipped, because they are not evidence files: ${skipped.join(', ')}`,
          ),
        ]),
  ];
}

function conclude(all: readonly Checked[], refused: number): [Mark, string] {
  const total = all.length + refused;
  const failed = refused + all.filter(({ proof }) => !proof.report.passed).length;
  if (total === 0) return ['fail', 'No evidence in these files'];
  if (failed > 0 && total > 1) return ['fail', `Not verified: ${failed} of ${total} files`];
  if (failed > 0)
    return [
      'fail',
      all[0]?.proof.report.malformed === true ? 'Not an evidence file' : 'Not verified',
    ];
  const hasPdf = all.some(({ file }) => file.pdf !== null);
  if (all.some(({ proof }) => proof.key?.state !== 'known')) {
    return [
      'warn',
      `${hasPdf ? 'The signed figures are intact' : 'Intact'}, but the key is not compared yet`,
    ];
  }
  if (hasPdf) return ['warn', 'The signed figures are verified. The pages of a PDF are not'];
  return ['pass', total === 1 ? 'Verified' : `Verified: all ${total} files`];
}

function foldFile(checked: Checked): Node {
  const { file, proof } = checked;
  const { answer, key, integrity } = proof;
  const { mark, title } = integrity.mark === 'fail' ? integrity : (key ?? integrity);
  const words = element(
    'span',
    {},
    element('bdi', {}, answer?.headline ?? title),
    element('span', { class: 'hint' }, file.name),
  );
  return element(
    'details',
    { class: 'file' },
    element('summary', { class: mark }, markOf(mark), words),
    ...renderFile(checked),
  );
}

function renderFile({ file, proof }: Checked): Node[] {
  const { answer, integrity, key, report } = proof;
  const enter = element('p', {}, element('a', { href: '#fingerprint' }, 'Enter your fingerprint'));
  const fold = (title: string, ...content: readonly Node[]): Node =>
    element('details', { class: 'more' }, element('summary', {}, title), ...content);
  const title =
    file.pdf === null ? integrity.title : integrity.title.replace('The file', 'The attachment');
  return [
    ...renderAnswer(proof),
    ...(answer === null || file.pdf === null ? [] : [card('pages', PAGES)]),
    card('integrity', { ...integrity, title }),
    ...(key === null ? [] : [keyCard(key, ...(key.state === 'unknown' ? [enter] : []))]),
    ...(answer === null || report.grade === null
      ? []
      : [
          gradeCard({ ...report.grade, trust: answer.trust }),
          fold('Limits of this evidence', ...limitsOf(proof)),
        ]),
    fold('All checks', checksOf(proof)),
    fold(
      'Details',
      definitions([...listDetails(proof), ['File', file.name], ['SHA-256', report.bundleDigest]]),
    ),
  ];
}

function renderAnswer({ kind, answer }: Proof): Node[] {
  if (answer === null) return [];
  return [
    element('h3', { class: 'headline' }, element('bdi', {}, answer.headline)),
    definitions(answer.facts),
    ...(kind === 'incident' ? answer.outages.flatMap(sightingsOf) : []),
  ];
}

function listDetails({ kind, report }: Proof): (readonly [string, string])[] {
  if (report.statement === null || report.asOf === null) return [];
  const { monitor, network } = report.statement.predicate;
  const common = [
    ['Monitor', monitor],
    ['Network', network],
    ['As of', `${report.asOf.at} (${sourceOfAsOf(report.asOf)})`],
  ] as const;
  if (kind === 'incident') {
    const { incident, policy, amendment } = report.statement.predicate;
    const manual =
      amendment === undefined
        ? []
        : [[labelAmendment(report.statement.predicate), amendment.reason] as const];
    return [...common, ['Incident', incident], ['Quorum', policy.quorum], ...manual];
  }
  const { predicate } = report.statement;
  const history = historyOf(predicate).map(({ at, words }) => [at, words] as const);
  return [...common, ...reportDetails(predicate, report.uncountedMs), ...history];
}
