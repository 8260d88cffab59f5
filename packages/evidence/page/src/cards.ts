/** The reader's two questions, each on its own card: is the file intact, and is the key the right one? */
import { isFingerprint, type Assessment, type KeyAssessment } from '@trustmonitor/evidence';
import { element, markOf } from './dom.ts';

export function card(
  kind: string,
  { mark, title, text }: Assessment,
  ...more: readonly Node[]
): Node {
  const heading = element(
    'p',
    { class: `title ${mark}` },
    markOf(mark),
    ' ',
    element('b', {}, title),
  );
  const words = element('div', { role: 'status' }, heading, element('p', {}, text));
  return element('div', { class: `card ${kind}`, 'data-mark': mark }, words, ...more);
}

export function keyCard(key: KeyAssessment, ...more: readonly Node[]): Node {
  const own = element(
    'p',
    {},
    'Fingerprint of this file’s key: ',
    element('code', {}, key.fingerprint),
  );
  return card('key', key, ...(key.state === 'other' ? [] : [own]), ...more);
}

/** Calls `take` when the field gains, changes or loses a whole fingerprint. */
export function fingerprintField(take: (fingerprint: string | null) => void): HTMLElement {
  const input = element('input', {
    id: 'fingerprint',
    autocomplete: 'off',
    spellcheck: 'false',
    size: '42',
    placeholder: 'Paste it from your contract',
  });
  const hint = element('p', { class: 'hint', role: 'status' });
  let wasWhole = false;
  input.addEventListener('input', () => {
    const isWhole = isFingerprint(input.value);
    hint.textContent =
      isWhole || input.value === '' ? '' : 'A fingerprint has 32 letters and digits.';
    if (isWhole || wasWhole) take(isWhole ? input.value : null);
    wasWhole = isWhole;
  });
  const label = element('label', { for: 'fingerprint' }, 'Fingerprint that you were given');
  return element('div', { class: 'fingerprint' }, label, input, hint);
}

/** An element loses the focus when it moves to a new card. */
export function keepingFocus(render: () => void): void {
  const focused = document.activeElement;
  render();
  if (focused instanceof HTMLInputElement) focused.focus();
}
