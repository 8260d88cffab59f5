/** Lets the reader pin a time-stamping authority, as `verify --authority` does. */
import type { Authorities } from '@trustmonitor/evidence';
import { pinnedAuthorities, readCertificates } from '@trustmonitor/evidence/x509';
import { element } from './dom.ts';

const MAX_BYTES = 1024 * 1024;

/** Calls `take` on each choice; without an argument if the file is not a certificate. */
export function authorityInput(take: (authorities?: Authorities) => void): Node {
  const input = element('input', { id: 'authority-file', type: 'file', class: 'quiet' });
  const state = element('p', { id: 'authority-state', class: 'state', role: 'status' });
  const pin = async (file: File): Promise<void> => {
    const certificates = await file
      .slice(0, MAX_BYTES)
      .arrayBuffer()
      .then((bytes) => readCertificates(new Uint8Array(bytes), file.name))
      .catch(() => null);
    state.className = `state ${certificates === null ? 'fail' : 'pass'}`;
    state.textContent =
      certificates === null
        ? `${file.name} is not a certificate. Choose a PEM or DER file.`
        : `Trusting ${file.name}`;
    take(certificates === null ? undefined : pinnedAuthorities(certificates));
  };
  input.addEventListener('change', () => {
    const file = input.files?.[0];
    if (file !== undefined) void pin(file);
    input.value = '';
  });
  const label = element('label', { class: 'button', for: 'authority-file' }, 'Choose certificate');
  const hint = element('span', { class: 'hint' }, "the authority's or its CA's, from its own site");
  return element(
    'div',
    { class: 'authority' },
    element('div', { class: 'drop' }, label, input, hint),
    state,
  );
}
