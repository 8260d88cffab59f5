/** The page: two files in, a verdict out. Nothing leaves the device. */
import type { Authorities } from '@trustmonitor/evidence';
import { authorityInput } from './authority.ts';
import { find } from './dom.ts';
import { takeBundle, takeRoot, type GivenBundle, type PinnedRoot } from './inputs.ts';
import { renderResult } from './result.ts';
import { verifyFile } from './verified.ts';

let pinned: PinnedRoot | null = null;
let bundle: GivenBundle | null = null;
let authorities: Authorities | undefined;

function verify(): void {
  const result = find('result', HTMLElement);
  result.hidden = pinned === null || bundle === null;
  if (pinned === null || bundle === null) return;
  const verified = verifyFile(bundle.bytes, pinned.root, authorities);
  result.replaceChildren(
    ...renderResult({ verified, file: bundle.name, isServersRoot: pinned.isServers }),
  );
  find('verdict', HTMLElement).focus();
}

takeRoot((given) => {
  pinned = given;
  verify();
});
takeBundle((given) => {
  bundle = given;
  verify();
});
find('authority', HTMLElement).append(
  authorityInput((given) => {
    authorities = given;
    verify();
  }),
);

// A file dropped outside the panels must not replace the page.
for (const type of ['dragover', 'drop'] as const) {
  window.addEventListener(type, (event) => event.preventDefault());
}
