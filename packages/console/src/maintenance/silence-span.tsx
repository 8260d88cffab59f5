/** The time for which a silence holds, or really held. */
import { Moment } from '../parts/time.tsx';
import { findEnd, type SilenceTimes } from './silence-end.ts';

export function SilenceSpan(silence: SilenceTimes) {
  const { at, how } = findEnd(silence);
  if (how === 'cancelled') {
    return (
      <>
        Cancelled <Moment at={at} />, before it began
      </>
    );
  }
  return (
    <>
      <Moment at={silence.from} /> to <Moment at={at} />
      {how === 'early' && ', ended early'}
    </>
  );
}
