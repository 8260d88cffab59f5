/** What the address answers as it is entered, and what could be asserted about that. */
import {
  failureWords,
  longestLatencyUsOf,
  type CheckKind,
  type Result,
} from '@trustmonitor/protocol';
import { useState } from 'react';
import { outcomeOf, type CheckRun } from '../model/check-run.ts';
import { keepsObjects } from '../model/draft.ts';
import {
  hasAssertion,
  offersOf,
  requiredText,
  toggleAssertion,
  withRequiredText,
  type Offer,
} from '../model/offers.ts';
import { bytes, capitalised, latency } from '../model/words.ts';
import { Field } from '../parts/field.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import type { FormProps, PartProps } from './bind.ts';
import { useQuickCheck } from './quick-check.ts';
import { ReachingRegions } from './reaching-regions.tsx';

/** The result of a region that agrees with the verdict. */
function resultOf({ regions, verdict }: CheckRun): Result | undefined {
  const results = regions.flatMap(({ attempts }) => attempts.at(-1)?.result ?? []);
  const isUp = verdict?.verdict === 'up' || verdict?.verdict === 'degraded';
  return results.find(({ outcome }) => (outcome === 'up') === isUp) ?? results[0];
}

export function Answer({
  draft,
  written,
  onChange,
  kind,
}: FormProps & { readonly kind: CheckKind }) {
  // With settings of its own, a request may change something or carry a secret. That takes a click.
  const isPlain =
    kind.editor?.steps === undefined && !Object.keys(kind.input).some((name) => name in written);
  const checking = useQuickCheck(isPlain ? written : null);
  const verdict = checking?.run.verdict ?? null;
  const result = checking === null || verdict === null ? undefined : resultOf(checking.run);
  // The offers stay while a chosen one is checked.
  const subject = `${draft.type} ${draft.target}`;
  const [kept, setKept] = useState<{ subject: string; result: Result } | null>(null);
  if (result !== undefined && kept?.result !== result) setKept({ subject, result });
  const mayOffer = kept?.subject === subject && !keepsObjects(written['assertions']);
  const offers = mayOffer ? offersOf(kept.result, kind.subjects) : [];
  const reaching = (
    <ReachingRegions draft={draft} written={written} onChange={onChange} run={checking?.run} />
  );
  if (checking === null) return reaching;
  const tone = verdict?.verdict ?? (checking.isRunning ? 'pending' : 'unknown');
  return (
    <div className={`answer tone-${tone}`} role="group" aria-label="Answer">
      <p role="status">
        <Mark tone={tone} label="" />{' '}
        {verdict === null ? (
          (checking.error?.message ?? 'Checking…')
        ) : (
          <>
            <b>{result === undefined ? 'No answer' : describe(result)}</b>{' '}
            <span>{outcomeOf(verdict)}</span>
          </>
        )}
      </p>
      {reaching}
      {offers.length > 0 && <Offers offers={offers} draft={draft} onChange={onChange} />}
    </div>
  );
}

function describe(result: Result): string {
  const { failure, response } = result;
  if (failure !== null) return `${capitalised(failureWords(failure.class))}: ${failure.detail}`;
  const { status = null, bodyBytes = null } = response ?? {};
  return [
    status !== null && `HTTP ${status}`,
    latency(longestLatencyUsOf(result)),
    bodyBytes !== null && bytes(bodyBytes),
  ]
    .filter(Boolean)
    .join(' · ');
}

function Offers({ offers, draft, onChange }: PartProps & { readonly offers: readonly Offer[] }) {
  return (
    <div className="chips">
      <span>Also require</span>
      {offers.map(({ words, assertion }) => {
        const isOn = hasAssertion(draft.assertions, assertion);
        return (
          <button
            key={assertion}
            type="button"
            className="chip"
            aria-pressed={isOn}
            onClick={() => onChange({ assertions: toggleAssertion(draft.assertions, assertion) })}
          >
            <Icon name={isOn ? 'tick' : 'plus'} /> <bdi>{words}</bdi>
          </button>
        );
      })}
    </div>
  );
}

export function MustContain({ draft: { assertions }, onChange }: PartProps) {
  return (
    <Field
      label="Page must contain"
      placeholder="optional, such as Add to cart"
      value={requiredText(assertions)}
      onValue={(text) => onChange({ assertions: withRequiredText(assertions, text) })}
    />
  );
}
