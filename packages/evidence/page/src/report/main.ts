/** The button of a shared report: fetches its signed files, and verifies them on this device. */
import {
  claimOf,
  corrected,
  findKey,
  rootFingerprint,
  type Assessment,
} from '@trustmonitor/evidence';
import { parserOf, RootFile } from '@trustmonitor/protocol';
import { OLD_BROWSER } from '../browser.ts';
import { card, fingerprintField, keepingFocus, keyCard } from '../cards.ts';
import { element, find } from '../dom.ts';
import { verifyFile } from '../verified.ts';

const button = find('verify', HTMLButtonElement);
const verdict = find('verdict', HTMLElement);

const links = [...document.querySelectorAll<HTMLAnchorElement>('a[data-claim]')];

function show(mark: Assessment['mark'], title: string, text: string): void {
  verdict.replaceChildren(card('integrity', { mark, title, text }));
}

const showProgress = (text: string): void => verdict.replaceChildren(element('p', {}, text));

async function download({ href }: HTMLAnchorElement): Promise<Response> {
  const answer = await fetch(href);
  if (answer.ok) return answer;
  throw new Error(
    answer.status === 404
      ? 'The report is no longer shared.'
      : `The site answered ${answer.status}. Try again later.`,
  );
}

const readFile = async (link: HTMLAnchorElement): Promise<Uint8Array> =>
  new Uint8Array(await (await download(link)).arrayBuffer());

/** Why the file does not support the page; null if it does. */
async function findFault(link: HTMLAnchorElement, root: RootFile): Promise<string | null> {
  const { kind, report } = await verifyFile(
    await readFile(link),
    { known: root, offered: [] },
    showProgress,
  );
  if (kind !== 'report' || report.statement === null) {
    return report.checks.find(({ ok }) => !ok)?.detail ?? 'this file is not a report';
  }
  const claim = claimOf(corrected(report.statement.predicate, report.uncountedMs));
  return claim === link.dataset['claim']
    ? null
    : 'the signed file has other figures than this page';
}

async function verifyAll(root: RootFile): Promise<boolean> {
  for (const [i, link] of links.entries()) {
    showProgress(`Checking file ${i + 1} of ${links.length} …`);
    const fault = await findFault(link, root);
    if (fault === null) continue;
    show('fail', 'Not verified', `${link.dataset['label']}: ${fault}. Do not rely on this report.`);
    return false;
  }
  const title = links.length === 1 ? 'The file is intact' : 'The files are intact';
  show('pass', title, 'The signatures are valid, and the signed totals are those of this report.');
  return true;
}

async function verify(): Promise<void> {
  if (OLD_BROWSER !== null) throw new Error(OLD_BROWSER);
  const text = await (await download(find('root', HTMLAnchorElement))).text();
  const root = parserOf(RootFile, 'input.malformed').parseJson(text, 'the root file');
  if (links[0] === undefined || !(await verifyAll(root))) return;
  const first = await readFile(links[0]);
  const place = element('div');
  let verifiedUnder = rootFingerprint(root);
  const compare = async (known: string | null): Promise<void> => {
    const key = findKey(first, { known, offered: [root] });
    if (key === null) return;
    // The reader's fingerprint may name other pins than the site's root file has.
    if (key.state === 'known' && key.fingerprint !== verifiedUnder) {
      place.replaceChildren();
      if (!(await verifyAll(key.root))) return;
      verifiedUnder = key.fingerprint;
    }
    keepingFocus(() => place.replaceChildren(keyCard(key, field)));
  };
  const field = fingerprintField((known) => void compare(known).catch(showError));
  button.hidden = true;
  verdict.after(place);
  await compare(null);
}

function showError(error: unknown): void {
  const isOffline = error instanceof TypeError || !(error instanceof Error);
  show(
    'warn',
    'Not checked',
    isOffline ? 'Cannot reach the site. Try again later.' : error.message,
  );
}

button.hidden = false;
button.addEventListener('click', () => {
  button.disabled = true;
  verify()
    .catch(showError)
    .finally(() => (button.disabled = false));
});
