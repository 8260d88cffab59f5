/** Warns of a file that the network's lost witnesses would have had to cosign. */
import type { RootFile } from '@trustmonitor/protocol';
import { findFailedCheck } from './verify-own.ts';

/** Null for a file that verifies. A network continues without its witnesses only by a pin, so others skip the work. */
export async function warningAbout(bytes: Uint8Array, root: RootFile): Promise<string | null> {
  if (root.keyring === undefined) return null;
  const failed = await findFailedCheck(bytes, root);
  if (failed === undefined) return null;
  return (
    `This file does not verify (${failed.code}), so do not hand it out as evidence. Incidents between a loss ` +
    'of witnesses and `log unblock` never do: see "If witnesses are lost permanently" in docs/keys.md.'
  );
}
