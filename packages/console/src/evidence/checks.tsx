/** The result of a verification, check by check. */
import type { Assessment } from '@trustmonitor/evidence';
import type { ReactNode } from 'react';
import type { ShownCheck, Verified } from './verifier.ts';
import type { Tampered } from './tamper.ts';
import { shortDigest } from '../model/words.ts';
import { Moment } from '../parts/time.tsx';

interface VerdictProps {
  readonly verified: Verified;
  /** The change made by the tamper test. */
  readonly forgery: Tampered | null;
  /** What the file says. */
  readonly answer: ReactNode;
  /** Where the reader names a key. */
  readonly children: ReactNode;
}

/** A key that the reader has yet to compare is a step to take, and no fault of the proof. */
const TONES = { pass: 'good', warn: 'open', fail: 'bad' } as const;

export function Verdict({ verified, forgery, answer, children }: VerdictProps) {
  const { passed, integrity, key, checks, asOf, digest } = verified;
  const failed = checks.find(({ state }) => state === 'fail');
  return (
    <div data-verdict={passed && key !== null ? TONES[key.mark] : 'bad'}>
      <Banner {...integrity}>
        {failed !== undefined && key?.state !== 'other' && (
          <p>This check fails: “{failed.title}”.</p>
        )}
        {forgery !== null && (
          <p className="lie">
            You changed <code>{forgery.where}</code> from <del>{forgery.before}</del> to{' '}
            <ins>{forgery.after}</ins>.
          </p>
        )}
        {asOf !== null && (
          <p>
            As of <Moment at={asOf} show="full" />,{' '}
            <code title={digest}>sha256 {shortDigest(digest)}</code>
          </p>
        )}
      </Banner>
      {answer}
      {key !== null && forgery === null && (
        <Banner {...key}>
          {key.state !== 'other' && (
            <p>
              Fingerprint of this file’s key: <code>{key.fingerprint}</code>
            </p>
          )}
          {children}
        </Banner>
      )}
      {key === null && forgery === null && children}
      <GradeCard grade={verified.grade} />
    </div>
  );
}

function Banner({ mark, title, text, children }: Assessment & { readonly children: ReactNode }) {
  return (
    <div className={`banner ${TONES[mark]}`}>
      <CheckMark state={mark === 'warn' ? 'not-made' : mark} size={22} />
      <div>
        <h2 aria-live="polite">{title}</h2>
        <p>{text}</p>
        {children}
      </div>
    </div>
  );
}

function GradeCard({ grade }: Pick<Verified, 'grade'>) {
  if (grade === null) return null;
  const { level, colour, sentence, trust, notes, raise } = grade;
  return (
    <div className={`grade ${colour}`}>
      <h2>{trust} </h2>
      <ul className="plain">
        {[`Grade ${level} of 3: ${sentence}`, ...notes, ...(raise === null ? [] : [raise])].map(
          (line) => (
            <li key={line}>{line.replaceAll('`', '')}</li>
          ),
        )}
      </ul>
    </div>
  );
}

const SPOKEN: Readonly<Record<ShownCheck['state'], string>> = {
  pass: 'Holds: ',
  fail: 'Fails: ',
  skip: 'Nothing to check: ',
  'not-made': 'Not checked: ',
};

export function CheckList({ checks }: { readonly checks: readonly ShownCheck[] }) {
  return (
    <ol className="checks">
      {checks.map(({ code, title, state, detail }) => (
        <li key={code} className={state} data-code={code}>
          <CheckMark state={state} />
          <div>
            <p>
              <span className="spoken">{SPOKEN[state]}</span>
              {title}
            </p>
            <p className="detail">
              <code>{code}</code> {detail}
            </p>
          </div>
        </li>
      ))}
    </ol>
  );
}

function CheckMark({ state, size = 18 }: Pick<ShownCheck, 'state'> & { readonly size?: number }) {
  return (
    <svg
      className={`check-mark ${state}`}
      width={size}
      height={size}
      viewBox="0 0 18 18"
      aria-hidden="true"
    >
      <circle cx="9" cy="9" r="8" className="ground" />
      {state === 'pass' && <path d="m5.2 9.3 2.6 2.6 5-5.6" />}
      {state === 'fail' && <path d="m6 6 6 6m0-6-6 6" />}
      {state === 'skip' && <path d="M5.5 9h7" />}
    </svg>
  );
}
