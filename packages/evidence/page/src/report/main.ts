/** The button of a shared report: fetches its signed files, and verifies them on this device. */
import { claimOf, corrected, nobleVerifier, verifyReport } from '@trustmonitor/evidence';
import { parserOf, RootFile } from '@trustmonitor/protocol';
import { element, find, markOf, type Mark } from '../dom.ts';
import { vouchingOf, type KeyState } from '../proof/vouching.ts';

const button = find('verify', HTMLButtonElement);
const verdict = find('verdict', HTMLElement);

const VERDICTS = {
  unknown: [
    'pass',
    'The signatures are valid, and the signed totals are those of this report.',
    'The key came from this site. To rely on the site no longer, enter the sender’s fingerprint below.',
  ],
  known: [
    'pass',
    'Verified with the key that you know.',
    'The signed totals are those of this report.',
  ],
  other: ['fail', 'Signed with another key than yours.', 'Do not rely on this report.'],
} as const;

function show(mark: Mark, title: string, text: string, colour: string = mark): void {
  const heading = element('b', { class: colour }, markOf(mark), ` ${title}`);
  verdict.replaceChildren(element('p', {}, heading, ` ${text}`));
}

async function download({ href }: HTMLAnchorElement): Promise<Response> {
  const answer = await fetch(href);
  if (answer.ok) return answer;
  throw new Error(
    answer.status === 404
      ? 'The report is no longer shared.'
      : `The site answered ${answer.status}. Try again later.`,
  );
}

/** Why the file does not support the page; null if it does. */
async function findFault(link: HTMLAnchorElement, root: RootFile): Promise<string | null> {
  const bytes = new Uint8Array(await (await download(link)).arrayBuffer());
  const { statement, checks, uncountedMs } = verifyReport(bytes, root, {
    verifier: nobleVerifier,
    nowMs: Date.now(),
  });
  if (statement === null) return checks.find(({ ok }) => !ok)?.detail ?? 'it is no report';
  const isSame = claimOf(corrected(statement.predicate, uncountedMs)) === link.dataset['claim'];
  return isSame ? null : 'the signed file has other figures than this page';
}

async function verify(): Promise<void> {
  const text = await (await download(find('root', HTMLAnchorElement))).text();
  const root = parserOf(RootFile, 'input.malformed').parseJson(text, 'the root file');
  const links = [...document.querySelectorAll<HTMLAnchorElement>('a[data-claim]')];
  for (const [i, link] of links.entries()) {
    show(
      'skip',
      'Checking the signatures …',
      links.length === 1 ? '' : `${i + 1} of ${links.length}`,
    );
    const fault = await findFault(link, root);
    if (fault === null) continue;
    show(
      'fail',
      'Not verified.',
      `${link.dataset['label']}: ${fault}. Do not rely on this report.`,
    );
    return;
  }
  button.hidden = true;
  const showKey = (key: KeyState): void => {
    const [mark, title, words] = VERDICTS[key];
    // Green only once the reader has named the key.
    show(mark, title, words, key === 'unknown' ? '' : mark);
  };
  verdict.after(vouchingOf(root, showKey));
}

button.hidden = false;
button.addEventListener('click', () => {
  button.disabled = true;
  verify()
    .catch((error: unknown) => {
      const isOffline = error instanceof TypeError || !(error instanceof Error);
      show(
        'warn',
        'Not checked.',
        isOffline ? 'Cannot reach the site. Try again later.' : error.message,
      );
    })
    .finally(() => (button.disabled = false));
});
