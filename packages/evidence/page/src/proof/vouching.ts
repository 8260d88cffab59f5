/** Who vouches for the key: this site alone, or a fingerprint that the reader got elsewhere. */
import { isFingerprint, rootFingerprint, rootNamedBy } from '@trustmonitor/evidence';
import type { RootFile } from '@trustmonitor/protocol';
import { element, markOf, type Mark } from '../dom.ts';

export type KeyState = 'unknown' | 'known' | 'other';

const STATES: Readonly<Partial<Record<Mark, KeyState>>> = { pass: 'known', fail: 'other' };

export function vouchingOf(root: RootFile, onChange: (key: KeyState) => void): Node {
  const input = element('input', {
    id: 'fingerprint',
    autocomplete: 'off',
    spellcheck: 'false',
    size: '42',
  });
  const state = element('p', { class: 'state', role: 'status' });
  const showState = (mark: Mark, text: string): void => {
    state.className = `state ${mark}`;
    state.replaceChildren(markOf(mark), ` ${text}`);
    onChange(STATES[mark] ?? 'unknown');
  };
  showState(
    'warn',
    'A fingerprint is a short code that identifies the operator’s key. Enter the one from your contract or from the operator, not the one on this page.',
  );
  input.addEventListener('input', () => {
    const named = rootNamedBy(input.value, root);
    if (!isFingerprint(input.value)) showState('warn', 'A fingerprint has 32 letters and digits.');
    else if (named === root) {
      showState(
        'pass',
        `This is the key that you know. The proof holds without trusting this site.`,
      );
    } else if (named !== null) {
      // A pin waives proofs, so the site must not add one by itself.
      showState(
        'warn',
        'These are the keys that you know, but this site adds a list of keys that your fingerprint does not cover. Ask the owner for the current fingerprint.',
      );
    } else
      showState(
        'fail',
        'This is another key. Do not rely on this page, and ask who gave you its link.',
      );
  });
  return element(
    'section',
    { class: 'vouching' },
    element('h2', {}, 'Who signed it'),
    element(
      'p',
      {},
      `Signed by the network ${root.network}. Its fingerprint is `,
      element('code', { id: 'own' }, rootFingerprint(root)),
    ),
    element('label', { for: 'fingerprint' }, 'Fingerprint that you were given'),
    input,
    state,
  );
}
