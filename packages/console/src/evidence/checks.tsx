/** The result of a verification, check by check. */
import type { IncidentPredicate } from '@trustmonitor/protocol';
import type { ShownCheck, Verified } from './verifier.ts';
import type { Tampered } from './tamper.ts';
import { duration, shortDigest } from '../model/words.ts';
import { Facts } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import type { Trust } from './trust.tsx';

interface VerdictProps {
  readonly verified: Verified;
  readonly trust: Trust;
  /** The change made by the tamper test. */
  readonly forgery: Tampered | null;
}

export function Verdict({ verified, trust, forgery }: VerdictProps) {
  const failed = verified.checks.find(({ state }) => state === 'fail');
  const summary = summaryOf(verified, trust);
  return (
    <>
      <div className={`banner ${summary.tone}`} role="status" data-verdict={summary.tone}>
        <CheckMark
          state={summary.tone === 'good' ? 'pass' : summary.tone === 'bad' ? 'fail' : 'skip'}
          size={28}
        />
        <div>
          <h2>{summary.title}</h2>
          {failed === undefined ? (
            <p>{summary.text}</p>
          ) : (
            <p>This check fails: “{failed.title}”.</p>
          )}
          {forgery !== null && (
            <p className="lie">
              You changed <code>{forgery.where}</code> from <del>{forgery.before}</del> to{' '}
              <ins>{forgery.after}</ins>.
            </p>
          )}
          <StatementFacts verified={verified} />
        </div>
      </div>
      <GradeCard grade={verified.grade} />
    </>
  );
}

function GradeCard({ grade }: Pick<Verified, 'grade'>) {
  if (grade === null) return null;
  const { level, colour, sentence, trust, notes, raise } = grade;
  return (
    <div className={`grade ${colour}`}>
      <h2>
        Grade {level} of 3: {sentence}
      </h2>
      <ul className="plain">
        {[trust, ...notes, ...(raise === null ? [] : [raise])].map((line) => (
          <li key={line}>{line.replaceAll('`', '')}</li>
        ))}
      </ul>
    </div>
  );
}

interface Summary {
  readonly tone: 'good' | 'caution' | 'bad';
  readonly title: string;
  readonly text: string;
}

function summaryOf({ passed, checks }: Verified, trust: Trust): Summary {
  if (!passed) return { tone: 'bad', title: 'Not verified', text: 'Rely on nothing in this file.' };
  const held = checks.filter(({ state }) => state === 'pass').length;
  if (trust === 'pinned') {
    return {
      tone: 'good',
      title: 'Verified',
      text: `All ${held} checks hold, from the root that you pinned.`,
    };
  }
  return {
    tone: 'caution',
    title: 'Proof is valid (using this server’s key)',
    text: `All ${held} checks hold against the root that this server offers. Anyone who forges evidence can offer a forged root: pin one that you got another way.`,
  };
}

function StatementFacts({
  verified: { statement, asOf, digest },
}: {
  readonly verified: Verified;
}) {
  if (statement === null) return null;
  const { predicate, subject } = statement;
  const down = new Set(predicate.votes.filter(({ vote }) => vote === 'down').map((v) => v.region));
  return (
    <Facts
      facts={[
        { name: 'Target', value: subject.map(({ name }) => name).join(', ') },
        { name: 'Outage', value: outageOf(predicate) },
        { name: 'Opened', value: <Moment at={predicate.openedAt} show="full" /> },
        predicate.resolvedAt !== null && {
          name: 'Resolved',
          value: <Moment at={predicate.resolvedAt} show="full" />,
        },
        down.size > 0 && { name: 'Down from', value: [...down].toSorted().join(', ') },
        asOf !== null && { name: 'As of', value: <Moment at={asOf} show="full" /> },
        { name: 'File', value: <code title={digest}>sha256 {shortDigest(digest)}</code> },
      ]}
    />
  );
}

/** The verdict of a resolved incident's last record is `up`, which is not what it proves. */
function outageOf({ openedAt, resolvedAt, verdict }: IncidentPredicate): string {
  if (resolvedAt === null) return `Ongoing when signed: ${verdict}`;
  const lasted = duration(Date.parse(resolvedAt) - Date.parse(openedAt));
  return verdict === 'up'
    ? `Lasted ${lasted}`
    : `Lasted at least ${lasted}: closed without being seen up again`;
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
