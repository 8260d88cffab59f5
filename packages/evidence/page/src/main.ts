/** The page: evidence and a fingerprint in, the answer out. Nothing leaves the device. */
import type { Authorities } from '@trustmonitor/evidence';
import type { Unpacked } from '@trustmonitor/evidence/files';
import type { RootFile } from '@trustmonitor/protocol';
import { authorityInput } from './authority.ts';
import { OLD_BROWSER } from './browser.ts';
import { fingerprintField } from './cards.ts';
import { element, find } from './dom.ts';
import { takeEvidence, takeRoot } from './inputs.ts';
import { renderResult, type Checked } from './result.ts';
import { verifyFile } from './verified.ts';

interface Inputs {
  readonly given: Unpacked | null;
  readonly fingerprint: string | null;
  readonly root: RootFile | null;
  readonly authorities?: Authorities | undefined;
}

let latest: Inputs = { given: null, fingerprint: null, root: null };

async function verify(change: Partial<Inputs>): Promise<void> {
  const inputs = { ...latest, ...change };
  latest = inputs;
  const { given, fingerprint, root, authorities } = inputs;
  const result = find('result', HTMLElement);
  result.hidden = given === null;
  if (given === null) return;
  // Beside a fingerprint, a root file counts only if it matches.
  const trust = {
    known: fingerprint ?? root,
    offered: [...(root === null ? [] : [root]), ...given.roots],
  };
  const all: Checked[] = [];
  const showProgress = (text: string): void => result.replaceChildren(element('p', {}, text));
  for (const file of given.evidence) {
    if (all.length > 0) {
      showProgress(`Checking file ${all.length + 1} of ${given.evidence.length} …`);
      await new Promise((resolve) => setTimeout(resolve));
      if (latest !== inputs) return;
    }
    all.push({ file, proof: await verifyFile(file.bytes, trust, showProgress, authorities) });
    if (latest !== inputs) return;
  }
  result.replaceChildren(...renderResult(all, given));
  if (change.fingerprint !== null) find('verdict', HTMLElement).focus();
}

if (OLD_BROWSER !== null) document.body.replaceChildren(element('p', {}, OLD_BROWSER));
else offerInputs();

function offerInputs(): void {
  takeEvidence((given) => void verify({ given }));
  takeRoot((root) => void verify({ root }));
  find('known', HTMLElement).append(
    fingerprintField((fingerprint) => void verify({ fingerprint })),
  );
  find('authority', HTMLElement).append(
    authorityInput((authorities) => void verify({ authorities })),
  );
}

// A file dropped outside the panels must not replace the page.
for (const type of ['dragover', 'drop'] as const) {
  window.addEventListener(type, (event) => event.preventDefault());
}
