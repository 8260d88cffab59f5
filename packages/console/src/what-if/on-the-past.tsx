/** Tries an unsaved monitor, or unsaved routing rules, on the past while they are edited. */
import { ApiProblem, Unchecked, write } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import type { Fields } from '../model/fields.ts';
import { useSettled } from '../parts/settled.ts';
import { useMay } from '../session.tsx';
import { ReplayResult } from './result.tsx';

/** `edit` is a `ReplayInput`, as far as it is written. Renders nothing for an edit that affects no page. */
export function OnThePast({ edit }: { readonly edit: Fields }) {
  const json = JSON.stringify(edit);
  const asked = useSettled(json);
  const read = useRead(
    useMay('incidents:read') ? `replay ${asked}` : null,
    () => write('POST', '/v1/replay', new Unchecked(JSON.parse(asked))),
    { isCached: false },
  );
  const replay = useLastSeen(read)?.replay ?? null;
  const { error } = read;
  // Saving says what is wrong with the input, at its field.
  if (error instanceof ApiProblem && error.status < 500 && error.status !== 429) return null;
  if (error !== null) return <p className="muted">Can’t try it on the past: {error.message}</p>;
  if (replay === null) return null;
  return (
    <div
      className="replay"
      role="group"
      aria-label="Tried on the past"
      aria-live="polite"
      aria-busy={asked !== json || read.data === null}
    >
      <ReplayResult replay={replay} />
    </div>
  );
}
