/** The form's one question about confirmation, and when an outage will then be reported. */
import { describeTimeToPage, parseDuration } from '@trustmonitor/protocol';
import { fieldText, valueAt } from '../model/fields.ts';
import { placeOf } from './places.ts';
import { Setting, type KindProps } from './settings.tsx';

const EXAMPLE = 'such as 90s or 2m';

export function PageAfter(props: KindProps) {
  return (
    <Setting
      {...props}
      at="/confirm/after"
      label="Page when it has failed for"
      hint={describe(props)}
    />
  );
}

function describe({ of, kind }: KindProps): string {
  // The checks of other types do not follow the interval and the timeout alone.
  if (kind.isPushed === true || kind.spacingMs !== undefined) return EXAMPLE;
  const readMs = (at: string): number =>
    parseDuration(fieldText(valueAt(of.written, at) ?? placeOf(kind, at)?.usual), at);
  try {
    const intervalMs = readMs('/interval');
    const timeoutMs = Math.min(readMs('/timeout'), intervalMs);
    return describeTimeToPage({ intervalMs, timeoutMs, confirmAfterMs: readMs('/confirm/after') });
  } catch {
    return EXAMPLE;
  }
}
