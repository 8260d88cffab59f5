/** Warnings about a response, which did not affect the verdict. */
import type { Result } from '@trustmonitor/protocol';
import { withLocalTimes } from '../model/words.ts';

export function Warnings({ result }: { readonly result: Result }) {
  const warnings = result.v === 1 ? [] : result.warnings;
  if (warnings.length === 0) return null;
  return (
    <ul className="warnings" aria-label="Warnings">
      {warnings.map(({ code, detail }) => (
        <li key={`${code} ${detail}`}>
          <code>{code}</code> {withLocalTimes(detail)}
        </li>
      ))}
    </ul>
  );
}
